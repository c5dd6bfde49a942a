package io.silkkv.ops.bench.engine;

import com.sun.management.OperatingSystemMXBean;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.engine.EngineSteps.Reads;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.frame.WorkerLoop;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.load.LoadFormat;
import io.silkkv.ops.load.LoadLine;
import io.silkkv.ops.load.LoadReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The worker behind {@link EngineSteps}. Its loops do nothing but make keys, call, and look at the
 * first bytes of what comes back.
 */
public final class Steps implements AutoCloseable {
  private static final double SETTLE_SECONDS = 600;
  private static final int SCAN_ENTRIES = 100;

  /** Operations between two looks at the clock. */
  private static final int STRIDE = 32;

  private static final double NANOS = 1e9;

  private final LongSupplier nanoClock;
  private final String system;
  private final OperatingSystemMXBean process =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private @Nullable MeasuredEngine engine;
  private Path directory = Path.of("");

  /** What one thread does. */
  @FunctionalInterface
  private interface Body {
    /**
     * @param thread from 0
     * @return how many operations it did
     */
    long run(int thread) throws Exception;
  }

  public Steps(WorkerLoop.Parent parent, String system) {
    this.nanoClock = parent.nanoClock();
    this.system = system;
  }

  private MeasuredEngine engine() {
    return Objects.requireNonNull(engine, "no engine is open");
  }

  public Map<String, String> open(Path in, EngineSettings settings) throws Exception {
    close();
    directory = Files.createDirectories(in);
    engine =
        EngineSystems.open(system, directory, settings, new EngineSystems.Context(nanoClock, 1, 0));
    return engine.effectiveOptions();
  }

  public StepAnswer fill(StepData data) throws Exception {
    return measured(1, new LongAdder(), data.liveBytes(), thread -> puts(data, true));
  }

  public void overwrite(StepData data) throws Exception {
    long unused = puts(data, false);
  }

  public long load(Path file) throws Exception {
    long live = 0;
    LoadFormat format = LoadFormat.ofName(String.valueOf(file.getFileName()));
    try (LoadReader reader = new LoadReader(Files.newInputStream(file), format)) {
      for (LoadLine line = reader.next(); line != null; line = reader.next()) {
        if (!(line instanceof LoadLine.Entry entry)) {
          throw Flags.bad(file + " line " + line.number() + " cannot be used");
        }
        engine().put(entry.key(), entry.value());
        live += entry.key().length + entry.value().length;
      }
    }
    return live;
  }

  public void flush() throws Exception {
    engine().flush();
  }

  public StepAnswer workOff() throws Exception {
    return flushAndAwait(engine()::isIdle);
  }

  public StepAnswer settle() throws Exception {
    return flushAndAwait(() -> engine().isSettled() && engine().obsoleteBytes() == 0);
  }

  public void compact() throws Exception {
    engine().compact();
  }

  public StepAnswer read(Reads reads, StepData data, int threads, double seconds, long turn)
      throws Exception {
    LongAdder wrong = new LongAdder();
    return measured(
        threads,
        wrong,
        0,
        thread ->
            reads == Reads.HALF
                ? half(data, threads, thread, wrong)
                : reads(reads, data, seconds, turn * 1000 + thread, wrong));
  }

  /** Runs a body on so many threads and waits for all. */
  private StepAnswer measured(int threads, LongAdder wrong, long live, Body body) throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    List<Callable<Long>> bodies =
        IntStream.range(0, threads)
            .<Callable<Long>>mapToObj(thread -> () -> body.run(thread))
            .toList();
    long written = engine().counters().writtenBytes();
    long cpu = process.getProcessCpuTime();
    long began = nanoClock.getAsLong();
    long operations = 0;
    try {
      for (Future<Long> done : pool.invokeAll(bodies)) {
        operations += done.get();
      }
    } finally {
      pool.shutdown();
    }
    return new StepAnswer(
        operations,
        (nanoClock.getAsLong() - began) / NANOS,
        (process.getProcessCpuTime() - cpu) / NANOS,
        wrong.sum(),
        engine().counters().writtenBytes() - written,
        FileBytes.below(directory),
        live,
        new TreeMap<>());
  }

  private StepAnswer flushAndAwait(Settling.Look look) throws Exception {
    return measured(
        1,
        new LongAdder(),
        0,
        thread -> {
          flush();
          if (Settling.await(look, nanoClock, SETTLE_SECONDS) == null) {
            throw new OpsException(ExitCode.FAULT, "the tree has not settled in ten minutes");
          }
          return 1;
        });
  }

  private long puts(StepData data, boolean fill) throws Exception {
    MeasuredEngine target = engine();
    SplittableRandom random = new SplittableRandom(data.keys());
    byte[] key = new byte[StepData.KEY_BYTES];
    byte[] value = new byte[data.valueBytes()];
    for (long i = 0; i < data.keys(); i++) {
      long number = fill ? i : random.nextLong(data.keys());
      data.key(number, key);
      data.value(number, fill ? 0 : i + 1, value);
      target.put(key, value);
    }
    return data.keys();
  }

  private long half(StepData data, int threads, int thread, LongAdder wrong) throws Exception {
    MeasuredEngine target = engine();
    byte[] key = new byte[StepData.KEY_BYTES];
    long count = 0;
    for (long i = 2L * thread; i < data.keys(); i += 2L * threads) {
      data.key(i, key);
      byte[] value = target.get(key);
      if (value == null || !data.isValue(i, 0, value)) {
        wrong.increment();
      }
      count++;
    }
    return count;
  }

  private long reads(Reads reads, StepData data, double seconds, long seed, LongAdder wrong)
      throws Exception {
    MeasuredEngine target = engine();
    SplittableRandom random = new SplittableRandom(seed);
    byte[] key = new byte[StepData.KEY_BYTES];
    long end = nanoClock.getAsLong() + (long) (seconds * NANOS);
    long count = 0;
    do {
      for (int i = 0; i < STRIDE; i++) {
        long number = random.nextLong(data.keys());
        boolean right =
            switch (reads) {
              case GET, HALF -> isFound(target, data, number, key);
              case GET_ABSENT -> isAbsent(target, data, data.keys() + number, key);
              case SCAN -> isScanned(target, data, number, key);
            };
        if (!right) {
          wrong.increment();
        }
      }
      count += STRIDE;
    } while (nanoClock.getAsLong() < end);
    return count;
  }

  private static boolean isFound(MeasuredEngine target, StepData data, long number, byte[] key)
      throws Exception {
    data.key(number, key);
    byte[] value = target.get(key);
    return value != null && data.belongs(number, value);
  }

  private static boolean isAbsent(MeasuredEngine target, StepData data, long number, byte[] key)
      throws Exception {
    data.key(number, key);
    return target.get(key) == null;
  }

  /** The first entry is the one that was asked for, and all have a value. */
  private static boolean isScanned(MeasuredEngine target, StepData data, long number, byte[] key)
      throws Exception {
    data.key(number, key);
    int[] seen = new int[2];
    int count =
        target.scan(
            key,
            SCAN_ENTRIES,
            (found, value) -> {
              boolean right =
                  seen[0]++ == 0
                      ? Arrays.equals(found, key) && data.belongs(number, value)
                      : value.length == data.valueBytes();
              seen[1] += right ? 0 : 1;
            });
    return count == seen[0] && count > 0 && seen[1] == 0;
  }

  @Override
  public void close() throws IOException {
    MeasuredEngine open = engine;
    engine = null;
    if (open != null) {
      open.close();
    }
  }
}
