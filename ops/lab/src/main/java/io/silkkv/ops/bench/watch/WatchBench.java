package io.silkkv.ops.bench.watch;

import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.load.Pacer;
import io.silkkv.ops.bench.load.ParkingPacer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Writes at a fixed rate, in turn to a shard that is never watched and to one with watchers.
 * Latency counts from when a put was due.
 */
public final class WatchBench {
  /** Keys of the first and the last of two shards. */
  private static final String UNWATCHED = "0/";

  private static final String WATCHED = "z/";
  private static final int KEYS_PER_PREFIX = 10;
  private static final int VALUE_BYTES = 256;
  private static final int DRAIN_SECONDS = 30;

  /** The watchers share so many clients, which spread over the nodes. */
  private static final int CLIENTS = 4;

  /**
   * @param fanOut watchers that share a prefix
   * @param seconds of each phase
   */
  public record Plan(
      int watchers, int fanOut, int putsPerSecond, int seconds, int rounds, int warmUpRounds) {}

  /**
   * All phases of a kind together, in nanoseconds.
   *
   * @param delivery from when a put was due to its change at a watcher
   * @param missing puts that failed, and changes that did not arrive
   */
  public record Result(Histogram without, Histogram with, Histogram delivery, long missing) {
    public boolean isWhole() {
      return missing == 0;
    }

    public String text() {
      return String.format(
              Locale.ROOT, "%-24s %9s %9s %9s %10s%n", "", "p50 ms", "p99 ms", "p99.9 ms", "count")
          + line("puts without watchers", without)
          + line("puts with watchers", with)
          + line("put to change", delivery)
          + String.format(
              Locale.ROOT,
              "p99 with watchers: %.2f times that without; %d puts or changes are missing%n",
              millis(with, 99) / millis(without, 99),
              missing);
    }

    private static String line(String name, Histogram nanos) {
      return String.format(
          Locale.ROOT,
          "%-24s %9.2f %9.2f %9.2f %10d%n",
          name,
          millis(nanos, 50),
          millis(nanos, 99),
          millis(nanos, 99.9),
          nanos.getTotalCount());
    }
  }

  private final Plan plan;
  private final List<String> endpoints;
  private final Console console;
  private final SplittableRandom random = new SplittableRandom(1);
  private final Recorder puts = new Recorder(3);
  private final Recorder deliveries = new Recorder(3);
  private final LongAdder missing = new LongAdder();

  public WatchBench(Plan plan, List<String> endpoints, Console console) {
    this.plan = plan;
    this.endpoints = endpoints;
    this.console = console;
  }

  public Result run() throws InterruptedException {
    Histogram without = new Histogram(3);
    Histogram with = new Histogram(3);
    Histogram delivery = new Histogram(3);
    List<KvClient> watchers = Stream.generate(this::connect).limit(CLIENTS).toList();
    try (KvClient writer = connect()) {
      for (int round = 1 - plan.warmUpRounds(); round <= plan.rounds(); round++) {
        Histogram alone = write(writer, UNWATCHED);
        Histogram watched = writeWatched(writer, watchers);
        Histogram arrived = deliveries.getIntervalHistogram();
        console
            .err()
            .println(
                String.format(
                    Locale.ROOT,
                    "%s: p99 %.2f ms without, %.2f ms with watchers",
                    round < 1 ? "warm-up" : "round " + round,
                    millis(alone, 99),
                    millis(watched, 99)));
        if (round >= 1) {
          without.add(alone);
          with.add(watched);
          delivery.add(arrived);
        } else {
          // Cold JVMs may miss deadlines.
          missing.reset();
        }
      }
    } finally {
      watchers.forEach(KvClient::close);
    }
    return new Result(without, with, delivery, missing.sum());
  }

  private KvClient connect() {
    return KvClient.builder().endpoints(endpoints).build();
  }

  private Histogram writeWatched(KvClient writer, List<KvClient> clients)
      throws InterruptedException {
    CountDownLatch due =
        new CountDownLatch(
            (int) Math.min(Integer.MAX_VALUE, (long) putsPerPhase() * plan.fanOut()));
    List<KvWatch> watches = new ArrayList<>();
    try {
      for (int i = 0; i < prefixes() * plan.fanOut(); i++) {
        KvWatch watch =
            clients.get(i % CLIENTS).watch(WatchOptions.prefix(WATCHED + i % prefixes() + "/"));
        watches.add(watch);
        var unused = watch.listen(event -> event.changes().forEach(change -> arrived(change, due)));
      }
      Histogram latencies = write(writer, WATCHED);
      if (!due.await(DRAIN_SECONDS, TimeUnit.SECONDS)) {
        missing.add(due.getCount());
      }
      return latencies;
    } finally {
      watches.forEach(KvWatch::close);
    }
  }

  private void arrived(KvChange change, CountDownLatch due) {
    if (change instanceof KvChange.Put put) {
      deliveries.recordValue(now() - ByteBuffer.wrap(put.entry().value()).getLong());
      due.countDown();
    }
  }

  private Histogram write(KvClient writer, String shard) throws InterruptedException {
    Pacer pacer = new ParkingPacer(console.nanoClock());
    CountDownLatch open = new CountDownLatch(putsPerPhase());
    // The opening or closing of the watches is over by then.
    long start = now() + TimeUnit.MILLISECONDS.toNanos(200);
    for (int i = 0; i < putsPerPhase(); i++) {
      long due = start + TimeUnit.SECONDS.toNanos(i) / plan.putsPerSecond();
      String key = shard + random.nextInt(prefixes()) + "/" + random.nextInt(KEYS_PER_PREFIX);
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      ByteBuffer.wrap(value).putLong(due);
      pacer.awaitTime(due);
      var unused =
          writer
              .async()
              .put(key.getBytes(StandardCharsets.UTF_8), value)
              .whenComplete(
                  (version, failure) -> {
                    puts.recordValue(now() - due);
                    missing.add(failure == null ? 0 : 1);
                    open.countDown();
                  });
    }
    open.await();
    return puts.getIntervalHistogram();
  }

  private int prefixes() {
    return plan.watchers() / plan.fanOut();
  }

  private int putsPerPhase() {
    return plan.putsPerSecond() * plan.seconds();
  }

  private long now() {
    return console.nanoClock().getAsLong();
  }

  private static double millis(Histogram nanos, double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }
}
