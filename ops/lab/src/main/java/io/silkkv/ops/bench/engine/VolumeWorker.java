package io.silkkv.ops.bench.engine;

import io.silkkv.engine.volume.TablePlacement;
import io.silkkv.ops.bench.frame.WorkerLoop;
import io.silkkv.ops.bench.load.Settling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * The worker that holds one engine of a {@link VolumePlan}: it fills it, and reads as fast as it
 * can.
 */
public final class VolumeWorker {
  /** So many that a volume's queue outlasts a time slice of its limit. */
  private static final int THREADS = 64;

  /** Skewed gets: nine in ten go to one twentieth of the key range. */
  private static final double HOT_GETS = 0.9;

  private static final int HOT_PART = 20;

  /**
   * What to measure.
   *
   * @param directories one on each volume
   * @param limit of each volume, in bytes per second
   * @param windowMillis length of the first and of the last part of the run, which are reported
   */
  record Task(
      List<Path> directories,
      Variant variant,
      long dataBytes,
      long limit,
      long millis,
      long windowMillis,
      long seed) {}

  /** How tables are placed, and how they are read. */
  record Variant(TablePlacement placement, boolean hotCopies, boolean skewed) {}

  /**
   * Figures of a part of the run.
   *
   * @param readRates bytes per second that gets read from each volume
   * @param copyShare size of copies over that of all tables, at its end
   */
  record Window(double getsPerSecond, List<Double> readRates, double copyShare) {}

  /** The answer. */
  record Result(int tables, Window first, Window last) {}

  /** The worker as its parent calls it. */
  interface Calls {
    /** Begins to read, and returns at once. */
    void begin() throws IOException, InterruptedException;

    /** Reads to the end, also without {@link #begin}. */
    Result measure() throws IOException, InterruptedException;
  }

  private final Task task;
  private final SpreadEngine engine;
  private final LongSupplier nanoClock;
  private final LongAdder gets = new LongAdder();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final FutureTask<Result> result = new FutureTask<>(this::readAll);

  public VolumeWorker(WorkerLoop.Parent parent, Task task) throws IOException {
    this.task = task;
    this.nanoClock = parent.nanoClock();
    this.engine = new SpreadEngine(task, nanoClock);
    engine.fill();
  }

  public void begin() {
    new Thread(result, "gets").start();
  }

  public Result measure() throws InterruptedException, ExecutionException {
    // A task runs only once.
    result.run();
    return result.get();
  }

  private Result readAll() throws InterruptedException, ExecutionException {
    engine.calibrate();
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      SplittableRandom seeds = new SplittableRandom(task.seed());
      long hotStart = seeds.nextLong(engine.keys() - engine.keys() / HOT_PART);
      List<Future<?>> readers = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        SplittableRandom random = seeds.split();
        readers.add(threads.submit(() -> read(random, hotStart)));
      }
      Window first = watch(task.windowMillis());
      var unused = watch(task.millis() - 2 * task.windowMillis());
      Window last = watch(task.windowMillis());
      ended.countDown();
      for (Future<?> reader : readers) {
        reader.get();
      }
      return new Result(engine.tables(), first, last);
    } finally {
      ended.countDown();
      threads.shutdown();
    }
  }

  private void read(SplittableRandom random, long hotStart) {
    long keys = engine.keys();
    while (ended.getCount() > 0) {
      boolean hot = task.variant().skewed() && random.nextDouble() < HOT_GETS;
      engine.check(hot ? hotStart + random.nextLong(keys / HOT_PART) : random.nextLong(keys));
      gets.increment();
    }
  }

  private Window watch(long millis) throws InterruptedException {
    long began = nanoClock.getAsLong();
    long getsBefore = gets.sum();
    List<Long> before = engine.readBytes();
    Settling.pause(millis / 1e3);
    List<Long> after = engine.readBytes();
    double seconds = Math.max(1, nanoClock.getAsLong() - began) / 1e9;
    return new Window(
        (gets.sum() - getsBefore) / seconds,
        IntStream.range(0, after.size())
            .mapToObj(i -> (after.get(i) - before.get(i)) / seconds)
            .toList(),
        engine.copyShare());
  }
}
