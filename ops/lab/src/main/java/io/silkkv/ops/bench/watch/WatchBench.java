package io.silkkv.ops.bench.watch;

import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchOptions;
import io.silkkv.ops.base.Table;
import io.silkkv.ops.bench.cluster.Drive;
import io.silkkv.ops.bench.cluster.SilkSystem;
import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.load.Driver;
import io.silkkv.ops.bench.load.LoadLimits;
import io.silkkv.ops.bench.load.OpenLoop;
import io.silkkv.ops.bench.load.ParkingPacer;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.load.Schedule;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.load.data.KeyFormat;
import io.silkkv.ops.bench.load.data.Operation;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.data.Values;
import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Unit;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Writes at a fixed rate, in turn to a shard that is never watched and to one with watchers.
 *
 * @param fanOut watchers that share a prefix
 * @param seconds of each phase
 * @param settings {@code key=value} of all nodes
 */
public record WatchBench(
    int watchers,
    int fanOut,
    int putsPerSecond,
    int seconds,
    int rounds,
    int warmUpRounds,
    List<String> settings)
    implements Benchmark {
  /** Keys of the first and the last of two shards. */
  private static final String UNWATCHED = "0/";

  private static final String WATCHED = "z/";
  private static final int KEYS_PER_PREFIX = 10;
  private static final int VALUE_BYTES = 256;
  private static final int DRAIN_SECONDS = 30;

  /** The watchers share so many clients, which spread over the nodes. */
  private static final int CLIENTS = 4;

  /** One phase, in nanoseconds. */
  private record Tail(long p50, long p99, long p999, long count, long missing) {}

  @Override
  public Verdict run(Bench bench) throws IOException, InterruptedException {
    try (Site site = bench.site()) {
      SilkSystem silk =
          new SilkSystem(
              site, SilkVariants.DEFAULTS, SilkVariants.of(List.of()), settings, List.of(WATCHED));
      site.atEnd("the nodes", silk::close);
      silk.start();
      List<KvClient> clients =
          Stream.generate(() -> KvClient.builder().endpoints(silk.endpoints()).build())
              .limit(1 + CLIENTS)
              .toList();
      site.atEnd("the clients", () -> clients.forEach(KvClient::close));
      List<List<Tail>> counted = new ArrayList<>();
      for (int round = 1 - warmUpRounds; round <= rounds; round++) {
        List<Tail> tails = round(bench, clients);
        bench.note(
            "%s: p99 %.2f ms without, %.2f ms with watchers",
            round < 1 ? "warm-up" : "round " + round,
            tails.get(0).p99() / 1e6,
            tails.get(1).p99() / 1e6);
        if (round >= 1) {
          counted.add(tails);
        }
      }
      return verdict(counted);
    }
  }

  /** Returns the puts without watchers, those with them, and the changes. */
  private List<Tail> round(Bench bench, List<KvClient> clients) throws InterruptedException {
    Tail alone = write(bench, clients.get(0), UNWATCHED);
    CountDownLatch due =
        new CountDownLatch(
            (int) Math.min(Integer.MAX_VALUE, (long) putsPerSecond * seconds * fanOut));
    Recorder deliveries = new Recorder(3);
    List<KvWatch> watches = new ArrayList<>();
    try {
      for (int i = 0; i < prefixes() * fanOut; i++) {
        watches.add(
            clients
                .get(1 + i % CLIENTS)
                .watch(WatchOptions.prefix(WATCHED + i % prefixes() + "/")));
        var unused =
            watches
                .get(i)
                .listen(
                    event -> {
                      for (KvChange change : event.changes()) {
                        if (change instanceof KvChange.Put put) {
                          deliveries.recordValue(
                              bench.nanos() - ByteBuffer.wrap(put.entry().value()).getLong());
                          due.countDown();
                        }
                      }
                    });
      }
      Tail watched = write(bench, clients.get(0), WATCHED);
      long missing = due.await(DRAIN_SECONDS, TimeUnit.SECONDS) ? 0 : due.getCount();
      Histogram all = deliveries.getIntervalHistogram();
      return List.of(
          alone,
          watched,
          new Tail(
              all.getValueAtPercentile(50),
              all.getValueAtPercentile(99),
              all.getValueAtPercentile(99.9),
              all.getTotalCount(),
              missing));
    } finally {
      watches.forEach(KvWatch::close);
    }
  }

  private Tail write(Bench bench, KvClient writer, String shard) throws InterruptedException {
    // The opening or closing of the watches is over by then.
    Settling.pause(0.2);
    LongSupplier clock = bench.console().nanoClock();
    // A value says when it was sent.
    AsyncLoadTarget.Puts target =
        (scattered, value) -> {
          int number = Math.floorMod(Arrays.hashCode(scattered), prefixes() * KEYS_PER_PREFIX);
          byte[] key =
              (shard + number % prefixes() + "/" + number / prefixes())
                  .getBytes(StandardCharsets.UTF_8);
          return writer
              .async()
              .put(key, ByteBuffer.wrap(value).putLong(clock.getAsLong()).array())
              .thenAccept(version -> {});
        };
    LoadResult load =
        new OpenLoop(clock, new ParkingPacer(clock), LoadLimits.DEFAULT)
            .run(
                Schedule.constant(seconds, putsPerSecond),
                number -> Operation.put(number, VALUE_BYTES),
                Driver.async(target, Drive.OPEN_IN_FLIGHT),
                new Oracle(new KeyFormat.Scattered(), new Values(1, 1), Integer.MAX_VALUE),
                Progress.Listener.none());
    OpFigures puts = load.operations().get(0);
    return new Tail(puts.p50(), puts.p99(), puts.p999(), puts.count(), load.failed());
  }

  private int prefixes() {
    return watchers / fanOut;
  }

  private static Verdict verdict(List<List<Tail>> rounds) {
    Table table = new Table("median round", "p50 ms", "p99 ms", "p99.9 ms", "count");
    List<String> names = List.of("puts without watchers", "puts with watchers", "put to change");
    for (int kind = 0; kind < names.size(); kind++) {
      table.row(
          names.get(kind),
          Unit.digits(median(rounds, kind, Tail::p50) / 1e6),
          Unit.digits(median(rounds, kind, Tail::p99) / 1e6),
          Unit.digits(median(rounds, kind, Tail::p999) / 1e6),
          Math.round(median(rounds, kind, Tail::count)));
    }
    long missing = rounds.stream().flatMap(List::stream).mapToLong(Tail::missing).sum();
    return new Verdict(
        table
            + String.format(
                Locale.ROOT,
                "p99 with watchers: %.2f times that without; %s missing%n",
                median(rounds, 1, Tail::p99) / median(rounds, 0, Tail::p99),
                Plural.of(missing, "put or change is", "puts or changes are")),
        missing == 0);
  }

  private static double median(List<List<Tail>> rounds, int kind, ToLongFunction<Tail> figure) {
    return Figure.median(
            rounds.stream().map(round -> (double) figure.applyAsLong(round.get(kind))).toList())
        .value();
  }
}
