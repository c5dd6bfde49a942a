package io.silkkv.raftsm.sim;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.MoreExecutors;
import io.silkkv.raftsm.runtime.Platform;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** One process of a {@link World}, from its start to its death, with clocks that drift. */
public final class Host implements Platform {
  private static final Instant EPOCH = Instant.parse("2030-01-01T00:00:00Z");

  /** The pools whose tasks may wait for other nodes, by the ends of their names. */
  private static final List<String> BLOCKING =
      List.of("repair", "checkpoint-install", "ingest", "access-change");

  private final World world;
  private final String name;
  private final double clockRate;
  private final Processor processor = new Processor(this);
  private final DiskLatency disk;
  private long nanoOrigin;
  private Duration wallOffset;

  /** What came while it was paused. */
  private final Queue<Runnable> backlog = new ArrayDeque<>();

  private BooleanSupplier powerFailed = () -> false;
  private boolean killed;
  private boolean paused;
  private long logsStallUntil;

  /** Whether a task that may block is on the stack. A second one could enter the same locks. */
  private boolean occupied;

  /** Whether that task is the one that runs. */
  private boolean mayBlock;

  /**
   * @param clockRate of its clocks; 1 is right
   */
  public Host(World world, String name, double clockRate) {
    this.world = world;
    this.name = name;
    this.disk = new DiskLatency(world);
    this.clockRate = clockRate;
    this.nanoOrigin = world.random().nextLong();
    this.wallOffset = Duration.ofMillis(world.random().nextLong(TimeUnit.MINUTES.toMillis(10)));
  }

  public World world() {
    return world;
  }

  public String name() {
    return name;
  }

  public Processor processor() {
    return processor;
  }

  public DiskLatency disk() {
    return disk;
  }

  public boolean isAlive() {
    return !killed && !powerFailed.getAsBoolean();
  }

  /** It is dead from the moment that this holds, even in the middle of a task. */
  public void diesWhen(BooleanSupplier condition) {
    powerFailed = condition;
  }

  public void kill() {
    killed = true;
  }

  /** Its Raft logs sync no entry and no vote for this long. Zero ends a stall. */
  public void stallLogs(Duration time) {
    logsStallUntil = world.now() + time.toNanos();
  }

  public boolean logsStall() {
    return world.now() < logsStallUntil;
  }

  public boolean isPaused() {
    return paused;
  }

  /** Its clocks go on meanwhile. */
  public void pause(Duration time) {
    paused = true;
    world.after(
        time,
        () -> {
          paused = false;
          while (!paused && !backlog.isEmpty()) {
            run(backlog.remove());
          }
        });
  }

  /** Its monotonic clock stands still meanwhile. */
  public void suspend(Duration time) {
    long stoppedAt = elapsedNanos();
    world.after(time.minusNanos(1), () -> nanoOrigin -= elapsedNanos() - stoppedAt);
    pause(time);
  }

  /** Both of its clocks stand still meanwhile, as those of a paused VM may. */
  public void freeze(Duration time) {
    long stoppedAt = elapsedNanos();
    world.after(
        time.minusNanos(1), () -> wallOffset = wallOffset.minusNanos(elapsedNanos() - stoppedAt));
    suspend(time);
  }

  /** Puts its wall clock so far ahead, beside its drift. */
  public void setWallClock(Duration offset) {
    wallOffset = offset;
  }

  /** Runs a task in this process. What it throws is a finding, unless the process has died. */
  public void run(Runnable task) {
    run(task, false);
  }

  private void run(Runnable task, boolean blocking) {
    if (paused) {
      backlog.add(task);
    } else if (isAlive()) {
      Host before = world.running;
      boolean couldBlock = mayBlock;
      world.running = this;
      mayBlock = blocking;
      try {
        task.run();
      } catch (RuntimeException e) {
        if (isAlive()) {
          world.found("a task of " + name + " threw " + Throwables.getStackTraceAsString(e));
        }
      } finally {
        world.running = before;
        mayBlock = couldBlock;
      }
    }
  }

  /** Runs a task that may {@link #block}, once no other one does. */
  public void runBlocking(Runnable task) {
    if (!isAlive()) {
      return;
    }
    if (occupied || paused) {
      world.after(Duration.ofMillis(20), () -> runBlocking(task));
      return;
    }
    occupied = true;
    run(task, true);
    occupied = false;
    // Code that was interrupted sets the flag again, and all hosts share this thread.
    boolean _ = Thread.interrupted();
  }

  /** Whether the task that runs is one that may block. */
  public boolean mayBlock() {
    return mayBlock && equals(world.running);
  }

  /** Lets the world go on until a condition holds, or this process dies. */
  public void block(BooleanSupplier done) {
    if (!mayBlock()) {
      throw new IllegalStateException("this thread must not wait");
    }
    world.runUntil(() -> !isAlive() || (!paused && done.getAsBoolean()));
  }

  /** True nanoseconds in which its clocks count so many. */
  long trueNanos(long nanos) {
    return (long) Math.ceil(nanos / clockRate) + 1;
  }

  private long elapsedNanos() {
    return (long) (world.now() * clockRate);
  }

  @Override
  public LongSupplier nanoTime() {
    return () -> nanoOrigin + elapsedNanos();
  }

  @Override
  public InstantSource wallClock() {
    return () -> EPOCH.plus(wallOffset).plusNanos(elapsedNanos());
  }

  @Override
  public UUID newId() {
    return new UUID(world.random().nextLong(), world.random().nextLong());
  }

  @Override
  public ScheduledExecutorService timer(String thread) {
    return new SimulatedExecutor(this, task -> processor.run(thread, Duration.ZERO, task));
  }

  @Override
  public ExecutorService pool(String thread, int threads, int queued) {
    if (thread.endsWith("checkpoint-fetch")) {
      // Whoever submits a fetch waits for it.
      return MoreExecutors.newDirectExecutorService();
    }
    if (thread.endsWith("read-ahead")) {
      return SimulatedExecutor.immediate(this, disk.helpers(threads));
    }
    boolean blocks = BLOCKING.stream().anyMatch(thread::endsWith);
    return new SimulatedExecutor(
        this, blocks ? this::runBlocking : disk.threads(threads, this::run));
  }

  @Override
  public ExecutorService onDemand(String thread) {
    return timer(thread);
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    if (time.toNanos() > 0) {
      long end = world.now() + trueNanos(time.toNanos());
      world.at(end, () -> {});
      block(() -> world.now() >= end);
    }
    if (!isAlive()) {
      throw new InterruptedException(name + " has died");
    }
  }

  @Override
  public <T> T await(Future<T> work, Duration limit)
      throws InterruptedException, ExecutionException, TimeoutException {
    long end = world.now() + trueNanos(limit.toNanos());
    if (!work.isDone()) {
      world.at(end, () -> {});
      block(() -> work.isDone() || world.now() >= end);
    }
    if (!isAlive()) {
      throw new InterruptedException(name + " has died");
    }
    return work.get(0, TimeUnit.NANOSECONDS);
  }
}
