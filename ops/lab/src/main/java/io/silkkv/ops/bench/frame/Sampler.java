package io.silkkv.ops.bench.frame;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Looks at something at a fixed rate, on a thread of its own, from its making until its end. */
public final class Sampler<T> implements AutoCloseable {
  private final Callable<T> look;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  /** Some per second of one round. */
  @GuardedBy("this")
  private final List<T> samples = new ArrayList<>();

  @GuardedBy("this")
  private @Nullable Exception failure;

  public Sampler(int perSecond, Callable<T> look) {
    this.look = look;
    var unused =
        thread.scheduleAtFixedRate(this::sample, 0, 1_000_000 / perSecond, TimeUnit.MICROSECONDS);
  }

  private synchronized void sample() {
    try {
      samples.add(look.call());
    } catch (Exception e) {
      failure = e;
    }
  }

  /**
   * Stops, and returns the samples.
   *
   * @param least with fewer, a last one is taken: a load ends a moment before its last second
   * @throws OpsException when a look failed
   */
  public synchronized List<T> end(int least) {
    close();
    if (samples.size() < least) {
      sample();
    }
    if (failure != null) {
      throw new OpsException(ExitCode.FAULT, "the system cannot be watched: " + failure, failure);
    }
    return List.copyOf(samples);
  }

  /** What counters gained from one sample to the next. Those that never moved are left out. */
  public static SortedMap<String, List<Double>> gains(
      List<? extends Map<String, ? extends Number>> totals) {
    SortedMap<String, List<Double>> series = new TreeMap<>();
    for (int i = 0; i + 1 < totals.size(); i++) {
      for (Map.Entry<String, ? extends Number> before : totals.get(i).entrySet()) {
        Number after = totals.get(i + 1).get(before.getKey());
        // A process that was killed takes its count along.
        double gain = after == null ? 0 : after.doubleValue() - before.getValue().doubleValue();
        series
            .computeIfAbsent(
                before.getKey(),
                unused -> new ArrayList<>(Collections.nCopies(totals.size() - 1, 0.0)))
            .set(i, Math.max(0, gain));
      }
    }
    series.values().removeIf(values -> values.stream().allMatch(value -> value == 0));
    return series;
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
