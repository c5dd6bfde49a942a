package io.silkkv.raftsm.propose;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.queue.Caller.WritePriority;
import io.silkkv.raftsm.queue.FairQueue;
import io.silkkv.raftsm.queue.WaitEstimator;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * A rate limiter that holds commands to a {@link WriteRate}. Each command gets a time <em>slot</em>
 * as long as its bytes take at that rate. Slots go by {@linkplain WritePriority priority}, and
 * within a priority evenly to the senders. The invariants:
 *
 * <ol>
 *   <li>Commands leave no faster than the rate, but for a short burst, the debt, and urgent ones.
 *   <li>While commands wait, one leaves at least every two {@link #MAX_SLOT_NANOS}.
 *   <li>A command that would wait over {@link #MAX_WAIT_NANOS}, or miss its deadline, is refused at
 *       once. Urgent commands are never refused.
 * </ol>
 *
 * <p>The bytes of a large command that exceed a slot become <em>debt</em>. Idle time pays it, and
 * so do later commands, with slots of up to twice their length. Other large commands get a third of
 * the rate meanwhile. So any size passes at any rate, and stops no smaller one. In a plain token
 * bucket, one value that takes seconds at the rate would stop all writes for that long.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
final class Throttle implements AutoCloseable {
  /** The longest wait that a command is admitted to. One that is overtaken may wait twice that. */
  private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** The longest slot for a command's own bytes. */
  private static final long MAX_SLOT_NANOS = MAX_WAIT_NANOS / 4;

  /**
   * Beside an unpaid debt, one part in this many of the rate may be borrowed. Half is paid back.
   */
  private static final int BORROW_DIVISOR = 3;

  /** The unused time that is saved up, so that chance delays nobody who stays below the rate. */
  private static final long BURST_NANOS = MAX_WAIT_NANOS;

  /** Slots that are shorter than this share a timer. */
  private static final int MIN_TIMER_MICROS = 1_000;

  /**
   * The bytes a second that urgent commands get at any rate: the renewals of some thousand locks.
   * There is a limit, because any client can give its writes that shape.
   */
  private static final long MIN_URGENT_RATE = 256 << 10;

  /** The rate is renewed several times in this, so a first refusal asks for no longer a wait. */
  private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** For how long {@link #inForce} remembers a command that was held back. */
  private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Slot(QueuedCommand command, long nanos, WriteRate rate) {}

  /** The commands of one priority. */
  private static final class Level {
    final FairQueue<Slot> slots = new FairQueue<>(ArrayDeque::new, Slot::nanos);

    /** When there will have been time for the commands that were refused. */
    long promisedNanos;

    /** Since when that has been in the future. */
    long refusingNanos;

    Level(long now) {
      promisedNanos = now;
      refusingNanos = now;
    }
  }

  private final String name;
  private final double maxDebtSeconds;
  private final LongSupplier serviceNanos;
  private final ObjLongConsumer<QueuedCommand> next;
  private final ProposalThreads threads;
  private final Object lock = new Object();

  /** By priority. */
  @GuardedBy("lock")
  private final List<Level> levels;

  /** The end of the last slot that has begun. */
  @GuardedBy("lock")
  private long paidNanos;

  @GuardedBy("lock")
  private double debtBytes;

  /** When a command last added to the debt. */
  @GuardedBy("lock")
  private long borrowedNanos;

  /** When the earliest timer ends; in the past if none is set. */
  @GuardedBy("lock")
  private long timerNanos;

  @GuardedBy("lock")
  private boolean closed;

  // Written under the lock: the last command that waited or was refused.
  private volatile WriteRate heldAt = WriteRate.UNLIMITED;
  private volatile long heldNanos;

  /**
   * @param maxDebt what would take longer to pay is forgiven
   * @param serviceNanos what a command takes from here to its outcome
   * @param next the next stage, which is also told the time
   */
  Throttle(
      String name,
      Duration maxDebt,
      LongSupplier serviceNanos,
      ObjLongConsumer<QueuedCommand> next,
      ProposalThreads threads) {
    long now = threads.now();
    this.name = name;
    this.maxDebtSeconds = (double) maxDebt.toSeconds();
    this.serviceNanos = serviceNanos;
    this.next = next;
    this.threads = threads;
    this.levels = Stream.of(WritePriority.values()).map(priority -> new Level(now)).toList();
    this.paidNanos = now - BURST_NANOS;
    this.borrowedNanos = now;
    this.timerNanos = now;
  }

  /** Passes a command on in its slot, or fails its future. The rate is a limited one. */
  void offer(QueuedCommand command, WriteRate rate) {
    long service = serviceNanos.getAsLong();
    List<Runnable> then = new ArrayList<>();
    synchronized (lock) {
      long now = threads.now();
      admit(command, rate, service, now, then);
      release(now, then);
    }
    then.forEach(Runnable::run);
  }

  @GuardedBy("lock")
  @SuppressWarnings("EnumOrdinal") // an index in memory only
  private void admit(
      QueuedCommand command, WriteRate rate, long service, long now, List<Runnable> then) {
    payDebt(rate.bytesPerSecond(), now);
    WritePriority priority = command.writePriority();
    boolean urgent = priority == WritePriority.URGENT;
    double nanosPerByte = 1e9 / Math.max(rate.bytesPerSecond(), urgent ? MIN_URGENT_RATE : 1);
    double full = command.encoded.length * nanosPerByte;
    double own = Math.min(full, (double) MAX_SLOT_NANOS);
    double debt = urgent ? 0 : debtBytes * nanosPerByte;
    var slot = new Slot(command, Math.max(1, (long) (own + Math.min(own, debt))), rate);

    Level level = levels.get(priority.ordinal());
    long wait = paidNanos - now + level.slots.costAhead(command.sender, slot.nanos);
    for (Level higher : levels.subList(0, priority.ordinal())) {
      wait += higher.slots.cost();
    }
    // A command that borrows waits for the debt to be paid, or until it has left others their part.
    double spaced = MAX_WAIT_NANOS + BORROW_DIVISOR * full - (now - borrowedNanos);
    double ahead = full > own ? Math.max((double) wait, Math.min(wait + debt, spaced)) : wait;
    if (!urgent && ahead > 0) {
      heldAt = rate;
      heldNanos = now;
      if (ahead > MAX_WAIT_NANOS
          || (wait > 0 && !command.hasTime(now, new WaitEstimator.Forecast(wait, service)))) {
        then.add(refuse(level, slot, ahead - MAX_WAIT_NANOS, full, now));
        return;
      }
    }
    borrowedNanos = full > own && !urgent ? now : borrowedNanos;
    debtBytes = Math.max(0, debtBytes + (full - slot.nanos) / nanosPerByte);
    level.slots.add(command.sender, slot);
  }

  /** With the time that is too old to be saved up. */
  @GuardedBy("lock")
  private void payDebt(long bytesPerSecond, long now) {
    long idleNanos = Math.max(0, now - BURST_NANOS - paidNanos);
    paidNanos += idleNanos;
    debtBytes = Math.min(debtBytes, maxDebtSeconds * bytesPerSecond);
    debtBytes = Math.max(0, debtBytes - idleNanos / 1e9 * bytesPerSecond);
  }

  /**
   * Tells a caller to come back once there is time for it, and after those that were refused before
   * it. Retries of a flood then cost little, and those of a burst arrive as there is time for them.
   * The longer the refusals have lasted, the further ahead the rate is trusted.
   */
  @GuardedBy("lock")
  private Runnable refuse(
      Level level, Slot slot, double earliestNanos, double neededNanos, long now) {
    level.refusingNanos = level.promisedNanos - now < 0 ? now : level.refusingNanos;
    double longest =
        (double)
            Math.min(FIRST_RETRY_NANOS + now - level.refusingNanos, WaitEstimator.MAX_RETRY_NANOS);
    double due = Math.max(Math.max(0, earliestNanos), (double) (level.promisedNanos - now));
    level.promisedNanos = now + (long) Math.min(due + neededNanos, longest);
    long millis = TimeUnit.NANOSECONDS.toMillis((long) Math.min(due, longest));
    return () ->
        slot.command.future.completeExceptionally(
            ProposalException.throttled(name, slot.rate, millis + 1));
  }

  /** Lets those go whose slot has come, and drops those that have waited too long. */
  @GuardedBy("lock")
  private void release(long now, List<Runnable> then) {
    for (Level level : levels) {
      while (!level.slots.isEmpty()) {
        Slot slot = level.slots.element();
        QueuedCommand command = slot.command;
        boolean urgent = command.writePriority() == WritePriority.URGENT;
        // Urgent commands go ahead of their slot, so that they wait only for a flood of their own.
        long due = urgent ? paidNanos - MAX_WAIT_NANOS : paidNanos;
        if (!command.hasTime(now, null)
            || (!urgent && now - command.sinceNanos > 2 * MAX_WAIT_NANOS)) {
          then.add(refuse(level, slot, 0, (double) slot.nanos, now));
        } else if (due - now <= 0 || closed) {
          paidNanos += slot.nanos;
          then.add(() -> next.accept(command, threads.now()));
        } else {
          wakeAt(due, now, then);
          break;
        }
        level.slots.remove();
      }
    }
  }

  @GuardedBy("lock")
  private void wakeAt(long due, long now, List<Runnable> then) {
    int micros = Math.max(MIN_TIMER_MICROS, (int) ((due - now + 999) / 1_000));
    long end = now + 1_000L * micros;
    if (timerNanos - now <= 0 || end - timerNanos < 0) {
      timerNanos = end;
      then.add(() -> setTimer(micros, end));
    }
  }

  private void setTimer(int micros, long end) {
    try {
      threads.after(micros, () -> wake(end));
    } catch (RejectedExecutionException shutDown) {
      close();
    }
  }

  private void wake(long end) {
    List<Runnable> then = new ArrayList<>();
    synchronized (lock) {
      long now = threads.now();
      timerNanos = timerNanos == end ? now : timerNanos;
      release(now, then);
    }
    then.forEach(Runnable::run);
  }

  /** The rate that has made a command wait, or refused it, within the last second. */
  WriteRate inForce() {
    return threads.now() - heldNanos < MEMORY_NANOS ? heldAt : WriteRate.UNLIMITED;
  }

  /** Passes all on at once: the timer of a node that stops may not. */
  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
    }
    wake(0);
  }
}
