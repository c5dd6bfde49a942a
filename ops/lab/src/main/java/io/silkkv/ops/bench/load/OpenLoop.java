package io.silkkv.ops.bench.load;

import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Sends operations when a schedule says, whatever the system does. Threads take the operations in
 * order, each waits for the time of its one, and sends it. When all threads (or all slots of an
 * asynchronous target) are busy, an operation is sent late; its latency counts from the intended
 * time and so includes the wait. How late the generator itself was is measured apart, see {@link
 * Lateness}.
 *
 * <p>Thread-safe: it holds no state between runs.
 */
public final class OpenLoop {
  /** Until the first operation is due all threads are up. */
  private static final long START_DELAY_NANOS = 50_000_000;

  private static final long SECOND = 1_000_000_000;
  private static final int TICK_MILLIS = 100;
  private static final int JOIN_MILLIS = 5_000;

  private final LongSupplier nanoClock;
  private final Pacer pacer;
  private final LoadLimits limits;

  public OpenLoop(LongSupplier nanoClock, Pacer pacer, LoadLimits limits) {
    this.nanoClock = nanoClock;
    this.pacer = pacer;
    this.limits = limits;
  }

  /**
   * Runs the schedule once. Returns when everything is answered, or when the overrun of the limits
   * is over.
   *
   * @throws IllegalStateException when the generator itself failed, e.g. for want of memory
   */
  public LoadResult run(
      Schedule schedule,
      OperationSource source,
      Driver driver,
      Oracle oracle,
      LoadProgress.Listener listener)
      throws InterruptedException {
    JvmPauses pauses = JvmPauses.watch(nanoClock);
    long overrun = limits.overrun().toNanos();
    LoadRun run =
        new LoadRun(
            nanoClock,
            nanoClock.getAsLong() + START_DELAY_NANOS,
            source,
            oracle,
            LatencyRecorder.open(schedule, overrun),
            listener);
    Senders senders = new Senders(driver, run);
    Sending sending = new Sending(schedule, run, senders, driver.threads(), overrun);
    List<Thread> threads = sending.start();
    try {
      while (sending.done.getCount() > 0 && !sending.over()) {
        run.tick(sending.done, TICK_MILLIS);
        pauses.poll();
        if (run.isOver()) {
          sending.endWithThisSecond();
        }
      }
      while (senders.anySent() && !sending.over()) {
        run.tick(new CountDownLatch(1), TICK_MILLIS);
        pauses.poll();
      }
    } catch (InterruptedException | RuntimeException e) {
      run.stop();
      threads.forEach(Thread::interrupt);
      throw e;
    }
    run.stop();
    // No interrupts: a system might take them amiss. A thread that it does not give back is left.
    boolean _ = sending.done.await(JOIN_MILLIS, TimeUnit.MILLISECONDS);
    run.giveUp(senders.slots());
    run.throwFatal();
    sending.countUnsent();
    // An engine in this process stands when the process does: its pauses are its own.
    return run.result(driver instanceof Driver.Blocking ? pauses : null, sending.length, limits);
  }

  /** The threads of one run. */
  private final class Sending {
    private final Schedule schedule;
    private final LoadRun run;
    private final Senders senders;
    private final int threads;
    private final long overrun;
    private final CountDownLatch done;

    // Of the schedule, or less; written by the thread that runs the load.
    private volatile long length;
    private volatile long count;

    Sending(Schedule schedule, LoadRun run, Senders senders, int threads, long overrun) {
      this.schedule = schedule;
      this.run = run;
      this.senders = senders;
      this.threads = threads;
      this.overrun = overrun;
      this.length = schedule.lengthNanos();
      this.count = schedule.count();
      this.done = new CountDownLatch(threads);
    }

    List<Thread> start() {
      return LoadThreads.start(threads, index -> sendAll(senders.sender(index)), run, done);
    }

    void endWithThisSecond() {
      length = Math.min(length, (run.now() / SECOND + 1) * SECOND);
      count = schedule.countBefore(length);
    }

    boolean over() {
      return run.stopped() || run.now() > length + overrun;
    }

    private void sendAll(Senders.Sender sender) {
      while (!run.stopped()) {
        long number = run.takeNumber();
        if (number >= count) {
          return;
        }
        if (run.listener().skips(run.now() - schedule.nanosAt(number))) {
          leaveOut(number, run.now());
        } else if (!send(sender, number)) {
          leaveOut(number, run.now());
          return;
        }
      }
    }

    private void leaveOut(long number, long now) {
      run.unsent(number, schedule.nanosAt(number), now);
    }

    /**
     * @return false when the run ended before the operation was sent
     */
    private boolean send(Senders.Sender sender, long number) {
      LoadCall call = run.prepare(number);
      long due = schedule.nanosAt(number);
      Slot slot;
      try {
        pacer.awaitTime(run.clockTime(due));
        slot = sender.takeSlot();
      } catch (InterruptedException e) {
        return false;
      }
      long now = run.now();
      if (slot == null || run.stopped() || now > length + overrun) {
        return false;
      }
      run.lateness().sent(sender.busy(), slot.busy(), due, now);
      run.listener().sent(call.kind(), due, now);
      sender.send(slot, call, due, now);
      return true;
    }

    /** Counts the operations that no thread has taken. */
    void countUnsent() {
      long end = run.now();
      for (long number = run.takeNumber(); number < count; number = run.takeNumber()) {
        leaveOut(number, end);
      }
    }
  }
}
