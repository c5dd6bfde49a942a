package io.silkkv.node.platform.control;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.runtime.Rest;
import io.silkkv.raftsm.runtime.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's periodic work as named {@link Reconciler}s. Steps that never wait share one thread.
 * The others borrow a worker, of which there is at most one for each such reconciler and each
 * {@link #serialExecutor}. All periods count from the same moment, so one wake-up serves all that
 * are due. While the node {@linkplain Rest rests}, no period is shorter than two seconds.
 * Thread-safe.
 */
public final class ControlLoop implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlLoop.class);

  private static final long RESTING_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Duration SLOT = Duration.ofMillis(25);
  private static final int SLOTS = 16;

  private final AtomicInteger slot = new AtomicInteger();
  private final Platform platform;
  private final Rest rest = new Rest();
  private final ScheduledExecutorService thread;
  private final ExecutorService workers;
  private final List<Reconciler> reconcilers = new CopyOnWriteArrayList<>();
  private final LongSupplier nanoTime;
  private final long origin;

  public ControlLoop(Platform platform) {
    this(platform, 0);
  }

  /** One whose periods begin at a random moment, so that nodes do not work at the same instant. */
  public static ControlLoop staggered(Platform platform) {
    return new ControlLoop(
        platform, Math.floorMod(platform.newId().getLeastSignificantBits(), RESTING_NANOS));
  }

  private ControlLoop(Platform platform, long phaseNanos) {
    this.platform = platform;
    this.thread = platform.timer("silkkv-control");
    this.workers = platform.onDemand("silkkv-control");
    this.nanoTime = platform.nanoTime();
    this.origin = nanoTime.getAsLong() - phaseNanos;
  }

  /** What it runs on. */
  public Platform platform() {
    return platform;
  }

  /** That of the node. It begins only if somebody reviews it. */
  public Rest rest() {
    return rest;
  }

  /** The node's clock. */
  public LongSupplier nanoTime() {
    return nanoTime;
  }

  /** Runs a step that never waits: now, in each period, and when it is woken. */
  @CanIgnoreReturnValue
  public Reconciler every(String name, Duration period, Runnable step) {
    return add(new Reconciler(name, step, thread, nanoTime), period, () -> true);
  }

  /** Like {@link #every}, for a step that may wait for a disk, a lock or another node. */
  @CanIgnoreReturnValue
  public Reconciler blocking(String name, Duration period, Runnable step) {
    return blocking(name, period, () -> true, step);
  }

  /**
   * For a step that may wait, and mostly has nothing to do.
   *
   * @param due whether a period needs a step; asked on the loop's thread
   */
  @CanIgnoreReturnValue
  public Reconciler blocking(String name, Duration period, BooleanSupplier due, Runnable step) {
    return add(new Reconciler(name, step, workers, nanoTime), period, due);
  }

  private Reconciler add(Reconciler reconciler, Duration period, BooleanSupplier due) {
    reconcilers.add(reconciler);
    PeriodicTask tick =
        new PeriodicTask(
            "the timer of '" + reconciler.name() + "'",
            () -> {
              if (due.getAsBoolean()) {
                reconciler.tick();
              }
            });
    execute(tick);
    rest.repeat(thread, tick, () -> untilNext(period.toNanos()));
    return reconciler;
  }

  /** Periods that a paused process has missed are skipped. */
  private Duration untilNext(long periodNanos) {
    long nanos = rest.isResting() ? Math.max(periodNanos, RESTING_NANOS) : periodNanos;
    return Duration.ofNanos(nanos - (nanoTime.getAsLong() - origin) % nanos);
  }

  /** Runs a task that never waits on the loop's thread; not at all once the loop is closed. */
  public void execute(Runnable task) {
    thread.execute(task);
  }

  /** Like {@link #execute}, after a delay. */
  public void after(Duration delay, Runnable task) {
    var _ = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Like {@link #execute}, within half a second, and apart from other such tasks. For periodic
   * calls to several nodes, which would else all work at the same instant.
   */
  public void spread(Runnable task) {
    after(SLOT.multipliedBy(1 + Math.floorMod(slot.getAndIncrement(), SLOTS)), task);
  }

  /** See {@link Threads#within}. */
  public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> work) {
    return Threads.within(limit, work, thread);
  }

  /** For a stopping node: waits for a step that the stop can do without, and logs its failure. */
  public void awaitOrGoOn(String what, Future<?> step, Duration limit) {
    try {
      platform.await(step, limit);
    } catch (TimeoutException e) {
      LOG.info("{} did not end in time; the stop goes on", what);
    } catch (ExecutionException e) {
      LOG.info("{} failed; the stop goes on: {}", what, String.valueOf(e.getCause()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs tasks that may wait, one after the other. Its owner bounds their number. It rejects them
   * once the loop is closed.
   */
  public Executor serialExecutor() {
    return MoreExecutors.newSequentialExecutor(workers);
  }

  /** Shows the reconcilers that it has by now. */
  @Override
  public void bindTo(MeterRegistry registry) {
    for (Reconciler each : reconcilers) {
      FunctionCounter.builder("silkkv.control.busy.seconds", each, Reconciler::busySeconds)
          .description("Time in the steps of a periodic job")
          .tag("reconciler", each.name())
          .register(registry);
      FunctionCounter.builder("silkkv.control.failures", each, Reconciler::failures)
          .description("Steps of a periodic job that failed; the log says why")
          .tag("reconciler", each.name())
          .register(registry);
    }
  }

  /** Interrupts the steps that run. Idempotent. */
  @Override
  public void close() {
    reconcilers.forEach(Reconciler::stop);
    thread.shutdownNow();
    workers.shutdownNow();
    Threads.awaitEnd(workers);
  }
}
