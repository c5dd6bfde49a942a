package io.silkkv.ops.bench.frame;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Samples something at a fixed rate, on a thread of its own, from its making until its end. */
public final class Sampler<T> implements AutoCloseable {
  private final Callable<T> source;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  /** Some per second of one round. */
  @GuardedBy("this")
  private final List<T> samples = new ArrayList<>();

  @GuardedBy("this")
  private @Nullable Exception failure;

  public Sampler(int perSecond, Callable<T> source) {
    this.source = source;
    var _ =
        thread.scheduleAtFixedRate(this::sample, 0, 1_000_000 / perSecond, TimeUnit.MICROSECONDS);
  }

  private synchronized void sample() {
    try {
      samples.add(source.call());
    } catch (Exception e) {
      failure = e;
    }
  }

  /**
   * Stops, and returns the samples.
   *
   * @param least with fewer, a last one is taken: a load ends a moment before its last second
   * @throws OpsException when a sample failed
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

  @Override
  public void close() {
    thread.shutdown();
  }
}
