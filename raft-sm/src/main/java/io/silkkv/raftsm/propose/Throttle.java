package io.silkkv.raftsm.propose;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.Backlog;
import io.silkkv.raftsm.Caller;
import io.silkkv.raftsm.Caller.Rank;
import io.silkkv.raftsm.FairQueue;
import io.silkkv.raftsm.ProposalException;
import io.silkkv.raftsm.WriteRate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Spends a {@link WriteRate}: each command gets a <em>turn</em> as long as its bytes take at that
 * rate. Turns go by {@link Rank}, and within a rank evenly to the senders. The invariants:
 *
 * <ol>
 *   <li>Commands leave no faster than the rate, but for a short burst, the debt, and urgent ones.
 *   <li>While commands wait, one leaves at least every two {@link #TURN_NANOS}.
 *   <li>A command that would wait over {@link #WAIT_NANOS}, or miss its deadline, is refused at
 *       once. Urgent commands are never refused.
 * </ol>
 *
 * <p>The bytes of a large command that exceed a turn become <em>debt</em>. Idle time pays it, and
 * so do later commands, with turns of up to twice their length. Other large commands get a third of
 * the rate meanwhile. So any size passes at any rate, and stops no smaller one.
 *
 * <p>Thread-safe. The lock is a leaf: nothing is called while it is held, but the {@link Caller}s.
 */
final class Throttle implements AutoCloseable {
  /** The longest wait that a command is admitted to. One that is overtaken may wait twice that. */
  private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** The longest turn for a command's own bytes. */
  private static final long TURN_NANOS = WAIT_NANOS / 4;

  /**
   * Beside an unpaid debt, one part in this many of the rate may be borrowed. Half is paid back.
   */
  private static final int BORROWED_PART = 3;

  /** The unused time that is saved up, so that chance delays nobody who stays below the rate. */
  private static final long BURST_NANOS = WAIT_NANOS;

  /** Turns that are shorter than this share a timer. */
  private static final int LEAST_TIMER_MICROS = 1_000;

  /**
   * The bytes a second that urgent commands get at any rate: the renewals of some thousand locks.
   * There is a limit, because any client can give its writes that shape.
   */
  private static final long LEAST_URGENT_RATE = 256 << 10;

  /** The rate is renewed several times in this, so a first refusal asks for no longer a wait. */
  private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** For how long {@link #inForce} remembers a command that was held back. */
  private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Turn(QueuedCommand command, long nanos, WriteRate rate) {}

  /** The commands of one rank. */
  private static final class Line {
    final FairQueue<Turn> turns = new FairQueue<>(ArrayDeque::new, Turn::nanos);

    /** When there will have been time for the commands that were refused. */
    long promisedNanos;

    /** Since when that has been in the future. */
    long refusingNanos;

    Line(long now) {
      promisedNanos = now;
      refusingNanos = now;
    }
  }

  private final String name;
  private final double longestDebtSeconds;
  private final LongSupplier serviceNanos;
  private final Consumer<QueuedCommand> next;
  private final ProposalThreads threads;
  private final Object lock = new Object();

  /** By rank. */
  @GuardedBy("lock")
  private final List<Line> lines;

  /** The end of the last turn that has begun. */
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
   * @param longestDebt what would take longer to pay is forgiven
   * @param serviceNanos what a command takes from here to its outcome
   */
  Throttle(
      String name,
      Duration longestDebt,
      LongSupplier serviceNanos,
      Consumer<QueuedCommand> next,
      ProposalThreads threads) {
    long now = threads.now();
    this.name = name;
    this.longestDebtSeconds = (double) longestDebt.toSeconds();
    this.serviceNanos = serviceNanos;
    this.next = next;
    this.threads = threads;
    this.lines = Stream.of(Rank.values()).map(rank -> new Line(now)).toList();
    this.paidNanos = now - BURST_NANOS;
    this.borrowedNanos = now;
    this.timerNanos = now;
  }

  /** Passes a command on in its turn, or fails its future. The rate is a limited one. */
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
    Rank rank = command.rank();
    boolean urgent = rank == Rank.URGENT;
    double nanosPerByte = 1e9 / Math.max(rate.bytesPerSecond(), urgent ? LEAST_URGENT_RATE : 1);
    double whole = command.encoded.length * nanosPerByte;
    double own = Math.min(whole, (double) TURN_NANOS);
    double debt = urgent ? 0 : debtBytes * nanosPerByte;
    var turn = new Turn(command, Math.max(1, (long) (own + Math.min(own, debt))), rate);

    Line line = lines.get(rank.ordinal());
    long wait = paidNanos - now + line.turns.costAhead(command.sender, turn.nanos);
    for (Line higher : lines.subList(0, rank.ordinal())) {
      wait += higher.turns.cost();
    }
    // A command that borrows waits for the debt to be paid, or until it has left others their part.
    double spaced = WAIT_NANOS + BORROWED_PART * whole - (now - borrowedNanos);
    double ahead = whole > own ? Math.max((double) wait, Math.min(wait + debt, spaced)) : wait;
    if (!urgent && ahead > 0) {
      heldAt = rate;
      heldNanos = now;
      if (ahead > WAIT_NANOS
          || (wait > 0 && !command.hasTime(now, new Backlog.Forecast(wait, service)))) {
        then.add(refuse(line, turn, ahead - WAIT_NANOS, whole, now));
        return;
      }
    }
    borrowedNanos = whole > own && !urgent ? now : borrowedNanos;
    debtBytes = Math.max(0, debtBytes + (whole - turn.nanos) / nanosPerByte);
    line.turns.add(command.sender, turn);
  }

  /** With the time that is too old to be saved up. */
  @GuardedBy("lock")
  private void payDebt(long bytesPerSecond, long now) {
    long idleNanos = Math.max(0, now - BURST_NANOS - paidNanos);
    paidNanos += idleNanos;
    debtBytes = Math.min(debtBytes, longestDebtSeconds * bytesPerSecond);
    debtBytes = Math.max(0, debtBytes - idleNanos / 1e9 * bytesPerSecond);
  }

  /**
   * Tells a caller to come back once there is room, and after those that were refused before it.
   * Retries of a flood then cost little, and those of a burst arrive as there is time for them. The
   * longer the refusals have lasted, the further ahead the rate is trusted.
   */
  @GuardedBy("lock")
  private Runnable refuse(Line line, Turn turn, double roomNanos, double neededNanos, long now) {
    line.refusingNanos = line.promisedNanos - now < 0 ? now : line.refusingNanos;
    double longest =
        (double)
            Math.min(FIRST_RETRY_NANOS + now - line.refusingNanos, Backlog.LONGEST_RETRY_NANOS);
    double due = Math.max(Math.max(0, roomNanos), (double) (line.promisedNanos - now));
    line.promisedNanos = now + (long) Math.min(due + neededNanos, longest);
    long millis = TimeUnit.NANOSECONDS.toMillis((long) Math.min(due, longest));
    return () ->
        turn.command.future.completeExceptionally(
            ProposalException.throttled(name, turn.rate, millis + 1));
  }

  /** Lets those go whose turn has come, and drops those that have waited too long. */
  @GuardedBy("lock")
  private void release(long now, List<Runnable> then) {
    for (Line line : lines) {
      while (!line.turns.isEmpty()) {
        Turn turn = line.turns.element();
        QueuedCommand command = turn.command;
        boolean urgent = command.rank() == Rank.URGENT;
        // Urgent commands go ahead of their turn, so that they wait only for a flood of their own.
        long due = urgent ? paidNanos - WAIT_NANOS : paidNanos;
        if (!command.hasTime(now, null) || (!urgent && now - command.sinceNanos > 2 * WAIT_NANOS)) {
          then.add(refuse(line, turn, 0, (double) turn.nanos, now));
        } else if (due - now <= 0 || closed) {
          paidNanos += turn.nanos;
          then.add(() -> next.accept(command));
        } else {
          wakeAt(due, now, then);
          break;
        }
        line.turns.remove();
      }
    }
  }

  @GuardedBy("lock")
  private void wakeAt(long due, long now, List<Runnable> then) {
    int micros = Math.max(LEAST_TIMER_MICROS, (int) ((due - now + 999) / 1_000));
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
