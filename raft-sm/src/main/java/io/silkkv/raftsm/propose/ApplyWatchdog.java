package io.silkkv.raftsm.propose;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/**
 * Wakes a leader's applying thread that missed a commit. Ratis loses the signal of a commit that
 * comes just before this thread waits, and the thread then sleeps for 100 ms or until the next
 * commit. A {@link ProposalLane} sends its next entry only when the last is applied, so the whole
 * group would stall.
 *
 * <p>While entries are in flight, a timer looks for one that is committed but not being applied. If
 * it sees that twice in a row, it appends an empty entry, whose commit signals again. A slow fsync
 * or a slow apply causes no such entry, and waiting commands stay in their batch.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
public final class ApplyWatchdog implements ProposalSink {
  /** The timer wakes a thread, and nearly always in vain. */
  private static final int PERIOD_MICROS = 15_000;

  /** From a suspicion to the check that confirms it. */
  private static final int CONFIRM_MICROS = 2_000;

  private final ProposalSink log;
  private final LongSupplier committedIndex;
  private final LongSupplier appliedIndex;
  private final InstantSource clock;
  private final ProposalThreads threads;
  private final Object lock = new Object();

  /** Entries in flight, and those that ended since the last check. */
  @GuardedBy("lock")
  private final List<Proposal> watched = new ArrayList<>();

  @GuardedBy("lock")
  private boolean armed;

  @GuardedBy("lock")
  private long lastApplied;

  /** How many checks found a commit waiting behind {@link #lastApplied}. */
  @GuardedBy("lock")
  private long stalledChecks;

  public ApplyWatchdog(
      ProposalSink log,
      LongSupplier committedIndex,
      LongSupplier appliedIndex,
      InstantSource clock,
      ProposalThreads threads) {
    this.log = log;
    this.committedIndex = committedIndex;
    this.appliedIndex = appliedIndex;
    this.clock = clock;
    this.threads = threads;
  }

  @Override
  public void append(Proposal proposal) {
    log.append(proposal);
    synchronized (lock) {
      watched.add(proposal);
      if (armed) {
        return;
      }
      armed = true;
    }
    schedule(PERIOD_MICROS, false);
  }

  @Override
  public long roundTripNanos() {
    return log.roundTripNanos();
  }

  private void check() {
    long committed = committedIndex.getAsLong();
    long applied = appliedIndex.getAsLong();
    boolean wake;
    boolean suspects;
    synchronized (lock) {
      // Before ended entries are dropped: steady writes keep the timer armed.
      if (watched.isEmpty()) {
        armed = false;
        return;
      }
      watched.removeIf(Proposal::isDone);
      if (applied != lastApplied) {
        lastApplied = applied;
        stalledChecks = 0;
      }
      boolean stalled =
          committed > applied
              && !watched.isEmpty()
              && watched.stream().noneMatch(Proposal::applying);
      wake = stalled && ++stalledChecks == 2;
      suspects = stalled && stalledChecks == 1;
    }
    schedule(suspects ? CONFIRM_MICROS : PERIOD_MICROS, wake);
  }

  private void schedule(int micros, boolean wake) {
    try {
      threads.after(micros, this::check);
      if (wake) {
        // Appending may block, and all groups share the timer.
        threads.execute(this::appendEmptyEntry);
      }
    } catch (RejectedExecutionException shutDown) {
      // The node stops, which ends the entries in flight.
    }
  }

  private void appendEmptyEntry() {
    long now = Math.max(0, clock.millis());
    var entry = new LogEntry.Commands(now, threads.sessionBytes().getAsLong(), List.of());
    log.append(new Proposal(EntryCodec.entry(0, entry, List.of()), entry, List.of(), () -> {}));
  }
}
