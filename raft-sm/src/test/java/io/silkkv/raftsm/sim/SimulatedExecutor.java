package io.silkkv.raftsm.sim;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Threads of a {@link Host}. Tasks begin in order, each after a delay by chance. */
class SimulatedExecutor extends AbstractExecutorService implements ScheduledExecutorService {
  private final Host host;
  private final World world;
  private final Executor runner;
  private long lastStart;
  private boolean shutDown;

  /** Only good for cancelling. */
  private static final class Alarm<V> extends CompletableFuture<V> implements ScheduledFuture<V> {
    private boolean cancelled;

    /** The inherited one makes an exception, which costs more than most tasks. */
    @Override
    public boolean cancel(boolean mayInterrupt) {
      cancelled = true;
      return true;
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public long getDelay(TimeUnit unit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int compareTo(Delayed other) {
      throw new UnsupportedOperationException();
    }
  }

  SimulatedExecutor(Host host, Executor runner) {
    this.host = host;
    this.world = host.world();
    this.runner = runner;
  }

  /** Its tasks begin without a delay. */
  static SimulatedExecutor immediate(Host host, Executor runner) {
    return new SimulatedExecutor(host, runner) {
      @Override
      public void execute(Runnable task) {
        runner.execute(task);
      }
    };
  }

  @Override
  public void execute(Runnable task) {
    long delay = world.random().nextLong(world.random().nextInt(500) == 0 ? 30_000_000 : 200_000);
    lastStart = Math.max(lastStart, world.now() + delay);
    world.at(lastStart, () -> run(task));
  }

  private void run(Runnable task) {
    if (!shutDown) {
      runner.execute(task);
    }
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    Alarm<Void> alarm = new Alarm<>();
    after(alarm, task, delay, unit);
    return alarm;
  }

  private void after(Alarm<?> alarm, Runnable task, long delay, TimeUnit unit) {
    world.at(
        world.now() + host.trueNanos(unit.toNanos(delay)),
        () -> {
          if (!alarm.isCancelled()) {
            run(task);
          }
        });
  }

  private static void call(Callable<?> task) {
    try {
      task.call();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long first, long pause, TimeUnit unit) {
    Runnable again =
        () -> {
          task.run();
          var _ = scheduleWithFixedDelay(task, pause, pause, unit);
        };
    return schedule(again, first, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
    Alarm<V> alarm = new Alarm<>();
    after(alarm, () -> call(task), delay, unit);
    return alarm;
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long first, long period, TimeUnit unit) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void shutdown() {
    shutDown = true;
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return shutDown;
  }

  @Override
  public boolean isTerminated() {
    return shutDown;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return shutDown;
  }
}
