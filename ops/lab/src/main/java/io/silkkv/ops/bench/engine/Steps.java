package io.silkkv.ops.bench.engine;

import com.sun.management.OperatingSystemMXBean;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.load.LoadFormat;
import io.silkkv.ops.load.LoadLine;
import io.silkkv.ops.load.LoadReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out orders on one engine after the other, in loops that do nothing but make keys, call,
 * and look at the first bytes of what comes back. For one thread.
 */
final class Steps implements AutoCloseable {
  private static final int SCAN_ENTRIES = 100;

  /** Operations between two looks at the clock. */
  private static final int STRIDE = 32;

  private static final double NANOS = 1e9;

  private final LongSupplier nanoClock;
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

  Steps(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  StepAnswer run(StepOrder order) throws Exception {
    LongAdder wrong = new LongAdder();
    return switch (order.kind()) {
      case OPEN -> open(order);
      case FLUSH -> measured(1, wrong, 0, thread -> flush());
      case WORK_OFF -> measured(1, wrong, 0, thread -> settle(engine()::isIdle, order.seconds()));
      case SETTLE ->
          measured(
              1,
              wrong,
              0,
              thread -> settle(engine()::isSettled, order.seconds()) + awaitNoneObsolete());
      case COMPACT -> measured(1, wrong, 0, thread -> compact());
      case LOAD -> load(Path.of(Objects.requireNonNull(order.file())));
      case FILL, OVERWRITE ->
          measured(1, wrong, data(order).liveBytes(), thread -> puts(data(order), order.kind()));
      case GET_HALF -> measured(order.threads(), wrong, 0, thread -> half(order, thread, wrong));
      case GET, GET_ABSENT, SCAN ->
          measured(order.threads(), wrong, 0, thread -> reads(order, thread, wrong));
    };
  }

  private static StepData data(StepOrder order) {
    return Objects.requireNonNull(order.data());
  }

  private MeasuredEngine engine() {
    return Objects.requireNonNull(engine, "no engine is open");
  }

  private StepAnswer open(StepOrder order) throws Exception {
    close();
    directory = Files.createDirectories(Path.of(Objects.requireNonNull(order.directory())));
    engine =
        EngineSystems.open(
            Objects.requireNonNull(order.system()),
            directory,
            Objects.requireNonNull(order.settings()),
            new EngineSystems.Context(nanoClock, 1, 0));
    return answer(0, 0, 0, 0, 0, 0, engine.effectiveOptions());
  }

  private StepAnswer answer(
      long operations,
      double seconds,
      double cpuSeconds,
      long wrong,
      long written,
      long live,
      SortedMap<String, String> options)
      throws IOException {
    return new StepAnswer(
        operations,
        seconds,
        cpuSeconds,
        wrong,
        written,
        FileBytes.below(directory),
        live,
        options,
        null);
  }

  /** Runs a body on so many threads and waits for all. */
  private StepAnswer measured(int threads, LongAdder wrong, long live, Body body) throws Exception {
    LongAdder operations = new LongAdder();
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    List<Thread> all = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      int index = i;
      all.add(
          new Thread(
              () -> {
                try {
                  operations.add(body.run(index));
                } catch (Throwable e) {
                  failure.compareAndSet(null, e);
                }
              },
              "step-" + i));
    }
    long written = engine().counters().writtenBytes();
    long cpu = process.getProcessCpuTime();
    long began = nanoClock.getAsLong();
    all.forEach(Thread::start);
    for (Thread thread : all) {
      thread.join();
    }
    long ended = nanoClock.getAsLong();
    double cpuSeconds = (process.getProcessCpuTime() - cpu) / NANOS;
    Throwable cause = failure.get();
    if (cause != null) {
      throw new OpsException(ExitCode.FAULT, "the engine failed: " + cause, cause);
    }
    return answer(
        operations.sum(),
        (ended - began) / NANOS,
        cpuSeconds,
        wrong.sum(),
        engine().counters().writtenBytes() - written,
        live,
        new TreeMap<>());
  }

  private long flush() throws Exception {
    engine().flush();
    return 1;
  }

  private long settle(Settling.Look look, double limitSeconds) throws Exception {
    flush();
    if (Settling.await(look, nanoClock, limitSeconds) == null) {
      throw new OpsException(
          ExitCode.FAULT, "the tree has not settled within " + limitSeconds + " s");
    }
    return 1;
  }

  private long awaitNoneObsolete() throws Exception {
    Settling.until(() -> engine().obsoleteBytes() == 0);
    return 0;
  }

  private long compact() throws Exception {
    engine().compact();
    return 1;
  }

  private long puts(StepData data, StepOrder.Kind kind) throws Exception {
    MeasuredEngine target = engine();
    SplittableRandom random = new SplittableRandom(data.keys());
    byte[] key = new byte[StepData.KEY_BYTES];
    byte[] value = new byte[data.valueBytes()];
    for (long i = 0; i < data.keys(); i++) {
      boolean fill = kind == StepOrder.Kind.FILL;
      long number = fill ? i : random.nextLong(data.keys());
      data.key(number, key);
      data.value(number, fill ? 0 : i + 1, value);
      target.put(key, value);
    }
    return data.keys();
  }

  private StepAnswer load(Path file) throws Exception {
    long[] live = new long[1];
    StepAnswer answer =
        measured(
            1,
            new LongAdder(),
            0,
            thread -> {
              long records = 0;
              try (LoadReader reader =
                  new LoadReader(
                      Files.newInputStream(file),
                      LoadFormat.ofName(String.valueOf(file.getFileName())))) {
                for (@Nullable LoadLine line = reader.next(); line != null; line = reader.next()) {
                  if (!(line instanceof LoadLine.Entry entry)) {
                    throw new OpsException(
                        ExitCode.BAD_INPUT, file + " line " + line.number() + " cannot be used");
                  }
                  engine().put(entry.key(), entry.value());
                  live[0] += entry.key().length + entry.value().length;
                  records++;
                }
              }
              return records;
            });
    return new StepAnswer(
        answer.operations(),
        answer.seconds(),
        answer.cpuSeconds(),
        0,
        answer.writtenBytes(),
        answer.fileBytes(),
        live[0],
        answer.options(),
        null);
  }

  private long half(StepOrder order, int thread, LongAdder wrong) throws Exception {
    StepData data = data(order);
    MeasuredEngine target = engine();
    byte[] key = new byte[StepData.KEY_BYTES];
    long count = 0;
    for (long i = 2L * thread; i < data.keys(); i += 2L * order.threads()) {
      data.key(i, key);
      byte[] value = target.get(key);
      if (value == null || !data.isValue(i, 0, value)) {
        wrong.increment();
      }
      count++;
    }
    return count;
  }

  private long reads(StepOrder order, int thread, LongAdder wrong) throws Exception {
    StepData data = data(order);
    MeasuredEngine target = engine();
    SplittableRandom random = new SplittableRandom(order.first() * 1000 + thread);
    byte[] key = new byte[StepData.KEY_BYTES];
    long end = nanoClock.getAsLong() + (long) (order.seconds() * NANOS);
    long count = 0;
    do {
      for (int i = 0; i < STRIDE; i++) {
        long number = random.nextLong(data.keys());
        boolean right =
            switch (order.kind()) {
              case GET -> isFound(target, data, number, key);
              case GET_ABSENT -> isAbsent(target, data, data.keys() + number, key);
              default -> isScanned(target, data, number, key);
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
