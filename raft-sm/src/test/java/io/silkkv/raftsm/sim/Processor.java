package io.silkkv.raftsm.sim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * The one CPU of a {@link Host}. Each thread does its tasks in order, and the threads that have
 * work take turns. So a task without a cost waits only for the earlier tasks of its own thread.
 */
public final class Processor {
  private static final long SLICE_NANOS = 2_000_000;

  /**
   * The CPU time that a node's work takes.
   *
   * @param perCall on the event loop, for each call that is read, even if it is then refused
   * @param perCommand on the apply thread of each replica, for each command of a log entry
   */
  public record Costs(Duration perCall, Duration perCommand) {
    public static final Costs NONE = new Costs(Duration.ZERO, Duration.ZERO);
  }

  private static final class Job {
    final Runnable task;
    long nanosLeft;

    Job(long nanos, Runnable task) {
      this.nanosLeft = nanos;
      this.task = task;
    }
  }

  private final Host host;
  private final Map<String, Queue<Job>> jobsByThread = new HashMap<>();

  /** The threads that have work. The first one runs. */
  private final Queue<String> turns = new ArrayDeque<>();

  private long sliceLeft = SLICE_NANOS;
  private Costs costs = Costs.NONE;

  Processor(Host host) {
    this.host = host;
  }

  public Costs costs() {
    return costs;
  }

  public void charge(Costs charged) {
    costs = charged;
  }

  /** Runs a task once its thread has spent this much CPU time on it. */
  public void run(String thread, Duration cost, Runnable task) {
    Queue<Job> jobs = jobsByThread.get(thread);
    if (jobs == null && cost.isZero()) {
      host.run(task);
      return;
    }
    jobsByThread
        .computeIfAbsent(thread, idle -> new ArrayDeque<>())
        .add(new Job(cost.toNanos(), task));
    if (jobs == null) {
      turns.add(thread);
      if (turns.size() == 1) {
        work();
      }
    }
  }

  private void work() {
    Job job = jobsByThread.get(turns.element()).element();
    long nanos = Math.min(sliceLeft, job.nanosLeft);
    host.world().after(Duration.ofNanos(nanos), () -> host.run(() -> worked(nanos)));
  }

  private void worked(long nanos) {
    String thread = turns.element();
    Queue<Job> jobs = jobsByThread.get(thread);
    sliceLeft -= nanos;
    jobs.element().nanosLeft -= nanos;
    if (jobs.element().nanosLeft == 0) {
      host.run(jobs.remove().task);
    }
    if (jobs.isEmpty() || sliceLeft == 0) {
      turns.remove();
      sliceLeft = SLICE_NANOS;
      if (jobs.isEmpty()) {
        jobsByThread.remove(thread);
      } else {
        turns.add(thread);
      }
    }
    if (!turns.isEmpty()) {
      work();
    }
  }
}
