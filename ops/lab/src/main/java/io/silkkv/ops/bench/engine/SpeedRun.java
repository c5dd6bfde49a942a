package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.WorkerLoop;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.load.data.Bits;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The worker that holds one engine of a {@link SpeedPlan}. Its loops do nothing but make keys,
 * call, and check the first bytes of what comes back: a value begins with eight bytes that say
 * whose it is, and the rest is random.
 */
public final class SpeedRun {
  static final int KEY_BYTES = 16;
  static final int VALUE_BYTES = 100;
  private static final double SETTLE_SECONDS = 600;
  private static final int SCAN_ENTRIES = 100;

  /** Operations between two readings of the clock. */
  private static final int STRIDE = 32;

  /** What threads read, from random keys. */
  enum Reads {
    GET,
    ABSENT,
    SCAN
  }

  /** The worker as its parent calls it. A wrong read ends the benchmark. */
  interface Calls {
    /** Closes the engine and opens one, with the files of the last or without. */
    void open(EngineSetup settings, boolean empty) throws IOException, InterruptedException;

    Map<String, String> facts() throws IOException, InterruptedException;

    /**
     * Puts every key once, and returns the puts per second, without the compactions that follow.
     */
    double fill(long keys) throws IOException, InterruptedException;

    /** Merges everything into the last level. */
    void compact() throws IOException, InterruptedException;

    /** Reads every second key. */
    void fillCache(long keys) throws IOException, InterruptedException;

    /** Returns the reads per second. */
    double read(Reads reads, long keys, int threads, double seconds, long seed)
        throws IOException, InterruptedException;
  }

  private final LongSupplier nanoClock;
  private final Path directory;
  private @Nullable MeasuredEngine engine;

  public SpeedRun(WorkerLoop.Parent parent, Path directory) {
    this.nanoClock = parent.nanoClock();
    this.directory = directory;
  }

  private MeasuredEngine engine() {
    return Objects.requireNonNull(engine, "no engine is open");
  }

  public void open(EngineSetup settings, boolean empty) throws Exception {
    if (engine != null) {
      engine.close();
    }
    if (empty) {
      LocalCluster.deleteTree(directory);
    }
    engine = settings.open(directory, nanoClock);
  }

  public Map<String, String> facts() {
    return engine().facts();
  }

  public double fill(long keys) throws Exception {
    MeasuredEngine target = engine();
    byte[] key = new byte[KEY_BYTES];
    byte[] value = new byte[VALUE_BYTES];
    long began = nanoClock.getAsLong();
    for (long number = 0; number < keys; number++) {
      for (int at = 0; at + Long.BYTES <= VALUE_BYTES; at += Long.BYTES) {
        Bits.putBigEndian(value, at, Bits.mix(~number + ((long) at << 48)));
      }
      target.put(key(number, key), value);
    }
    double perSecond = keys * 1e9 / (nanoClock.getAsLong() - began);
    flushAndAwait(target::isIdle);
    return perSecond;
  }

  public void compact() throws Exception {
    flushAndAwait(engine()::isSettled);
    engine().compact();
    flushAndAwait(engine()::isSettled);
  }

  private void flushAndAwait(Polling.Condition condition) throws Exception {
    engine().flush();
    if (Polling.await(condition, nanoClock, SETTLE_SECONDS) == null) {
      throw new OpsException(ExitCode.FAULT, "the tree has not settled in ten minutes");
    }
  }

  public void fillCache(long keys) throws Exception {
    for (long number = 0; number < keys; number += 2) {
      read(engine(), Reads.GET, number, new byte[KEY_BYTES]);
    }
  }

  public double read(Reads reads, long keys, int threads, double seconds, long seed)
      throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    long began = nanoClock.getAsLong();
    long end = began + (long) (seconds * 1e9);
    long count = 0;
    try {
      List<Callable<Long>> readers =
          IntStream.range(0, threads)
              .<Callable<Long>>mapToObj(
                  thread -> () -> readUntil(end, reads, keys, seed * 1000 + thread))
              .toList();
      for (Future<Long> done : pool.invokeAll(readers)) {
        count += done.get();
      }
    } finally {
      pool.shutdown();
    }
    return count * 1e9 / (nanoClock.getAsLong() - began);
  }

  private long readUntil(long end, Reads reads, long keys, long seed) throws Exception {
    MeasuredEngine target = engine();
    SplittableRandom random = new SplittableRandom(seed);
    byte[] key = new byte[KEY_BYTES];
    long first = reads == Reads.ABSENT ? keys : 0;
    long count = 0;
    do {
      for (int i = 0; i < STRIDE; i++) {
        read(target, reads, first + random.nextLong(keys), key);
      }
      count += STRIDE;
    } while (nanoClock.getAsLong() < end);
    return count;
  }

  private static void read(MeasuredEngine target, Reads reads, long number, byte[] buffer)
      throws Exception {
    byte[] key = key(number, buffer);
    boolean right =
        switch (reads) {
          case GET -> belongs(number, target.get(key));
          case ABSENT -> target.get(key) == null;
          case SCAN -> isScanned(target, number, key);
        };
    if (!right) {
      throw new OpsException(ExitCode.FAULT, "key " + number + " was not read as it was written");
    }
  }

  /** The first entry is the one that was asked for, and all have a value. */
  private static boolean isScanned(MeasuredEngine target, long number, byte[] key)
      throws Exception {
    int[] right = new int[1];
    int count =
        target.scan(
            key,
            SCAN_ENTRIES,
            (found, value) ->
                right[0] +=
                    (right[0] == 0 ? belongs(number, value) : value.length == VALUE_BYTES) ? 1 : 0);
    return count > 0 && count == right[0];
  }

  /** Neighbours share next to nothing, and their order is not that of their numbers. */
  private static byte[] key(long number, byte[] into) {
    Bits.putBigEndian(into, 0, Bits.mix(number));
    Bits.putBigEndian(into, Long.BYTES, number);
    return into;
  }

  private static boolean belongs(long number, byte @Nullable [] value) {
    return value != null
        && value.length == VALUE_BYTES
        && Bits.bigEndian(value, 0) == Bits.mix(~number);
  }
}
