package io.silkkv.ops.bench.watch;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchOptions;
import io.silkkv.ops.bench.cluster.OwnClients;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Unit;
import io.silkkv.router.Plural;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Writes at a fixed rate, in turn to a shard that is never watched and to one with watchers. The
 * steps take a writer, followed by the clients that the watchers share.
 *
 * @param fanOut watchers that share a prefix
 * @param seconds of each step
 */
public record WatchSteps(int watchers, int fanOut, int putsPerSecond, int seconds) {
  /** Begins the keys of the last of two shards. */
  public static final String WATCHED = "z/";

  /** The watchers' clients spread over the nodes. */
  private static final int CLIENTS = 4;

  private static final int KEYS_PER_PREFIX = 10;
  private static final int DRAIN_SECONDS = 30;
  private static final String ALONE = "puts without watchers";
  private static final String BESIDE = "puts with watchers";

  /** The latencies of a step, in nanoseconds. */
  public record Tail(String name, long p50, long p99, long p999, long count, long missing) {}

  /** All steps, as the format of {@code --json}. */
  private record Tails(List<Tail> tails) {}

  public List<Step<OwnClients, Tail>> round() {
    return List.of(
        (cluster, round) -> List.of(write(cluster, ALONE, "0/")),
        (cluster, round) -> writeWatched(cluster));
  }

  private List<Tail> writeWatched(OwnClients cluster) throws InterruptedException {
    CountDownLatch due =
        new CountDownLatch(
            (int) Math.min(Integer.MAX_VALUE, (long) putsPerSecond * seconds * fanOut));
    org.HdrHistogram.Recorder deliveries = new org.HdrHistogram.Recorder(3);
    List<KvWatch> watches = new ArrayList<>();
    try {
      for (int i = 0; i < prefixes() * fanOut; i++) {
        watches.add(
            cluster
                .client(1 + i % CLIENTS)
                .watch(WatchOptions.prefix(WATCHED + i % prefixes() + "/")));
        var unused =
            watches
                .get(i)
                .listen(
                    event -> {
                      for (KvChange change : event.changes()) {
                        if (change instanceof KvChange.Put put) {
                          deliveries.recordValue(
                              cluster.nanos() - ByteBuffer.wrap(put.entry().value()).getLong());
                          due.countDown();
                        }
                      }
                    });
      }
      Tail watched = write(cluster, BESIDE, WATCHED);
      long missing = due.await(DRAIN_SECONDS, TimeUnit.SECONDS) ? 0 : due.getCount();
      Histogram all = deliveries.getIntervalHistogram();
      return List.of(
          watched,
          new Tail(
              "put to change",
              all.getValueAtPercentile(50),
              all.getValueAtPercentile(99),
              all.getValueAtPercentile(99.9),
              all.getTotalCount(),
              missing));
    } finally {
      watches.forEach(KvWatch::close);
    }
  }

  private Tail write(OwnClients cluster, String name, String shard) throws InterruptedException {
    // The opening or closing of the watches is over by then.
    Settling.pause(0.2);
    AsyncKvClient writer = cluster.client(0).async();
    LoadResult load =
        cluster.drive(
            name,
            Drive.steady(ClusterOp.PUT, putsPerSecond, seconds),
            (random, value) -> {
              int number = Math.floorMod(Long.hashCode(random), prefixes() * KEYS_PER_PREFIX);
              byte[] key =
                  (shard + number % prefixes() + "/" + number / prefixes())
                      .getBytes(StandardCharsets.UTF_8);
              // A value says when it was sent.
              return writer.put(key, ByteBuffer.wrap(value).putLong(cluster.nanos()).array());
            });
    OpFigures puts = load.operations().get(0);
    return new Tail(name, puts.p50(), puts.p99(), puts.p999(), puts.count(), load.failed());
  }

  private int prefixes() {
    return watchers / fanOut;
  }

  public static Result result(Bench bench, List<Tail> tails) {
    BiFunction<String, Function<Tail, Long>, Double> median =
        (name, figure) ->
            Figure.median(
                    tails.stream()
                        .filter(tail -> tail.name().equals(name))
                        .map(figure)
                        .map(Long::doubleValue)
                        .toList())
                .value();
    Sheet sheet = new Sheet(1, "median round", "p50 ms", "p99 ms", "p99.9 ms", "count");
    for (String name : tails.stream().map(Tail::name).distinct().toList()) {
      sheet.row(
          name,
          Stream.<Function<Tail, Long>>of(Tail::p50, Tail::p99, Tail::p999)
              .map(latency -> Unit.digits(median.apply(name, latency) / 1e6))
              .toList(),
          Cell.count(median.apply(name, Tail::count)));
    }
    long missing = tails.stream().mapToLong(Tail::missing).sum();
    String verdict =
        String.format(
            Locale.ROOT,
            "p99 with watchers: %.2f times that without; %s missing",
            median.apply(BESIDE, Tail::p99) / median.apply(ALONE, Tail::p99),
            Plural.of(missing, "put or change is", "puts or changes are"));
    return Result.of(
        new Tails(tails), new Document().table(sheet).paragraph(verdict), missing == 0);
  }
}
