package io.silkkv.raftsm.propose;

import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.LogEntry;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A log entry on its way at the leader: from the batcher through Raft to the state machine, which
 * finds it again in Raft's transaction context and so need not decode it. It ends once, by {@link
 * #complete} or {@link #fail}, whichever comes first. Thread-safe.
 */
public final class Proposal {
  private static final long TOO_MANY_CLIENTS_RETRY_MILLIS = 1_000;
  private static final long TOO_MANY_INTENTS_RETRY_MILLIS = 20;

  private final byte[] bytes;
  private final LogEntry entry;
  private final List<TimedOutcome> waiting;
  private final Runnable whenDone;
  private final AtomicBoolean done = new AtomicBoolean();
  private volatile boolean appended;
  private volatile boolean applying;

  /** Published by {@link #appended}. */
  private long appendedNanos;

  /**
   * @param whenDone called once, before the callers learn the outcome: their continuations may take
   *     a while
   */
  public Proposal(byte[] bytes, LogEntry entry, List<TimedOutcome> waiting, Runnable whenDone) {
    this.bytes = bytes;
    this.entry = entry;
    this.waiting = waiting;
    this.whenDone = whenDone;
  }

  public byte[] bytes() {
    return bytes;
  }

  public LogEntry entry() {
    return entry;
  }

  /** From now on nobody can say that the entry will never be applied. */
  public void markAppended(long nowNanos) {
    appendedNanos = nowNanos;
    appended = true;
  }

  public boolean appended() {
    return appended;
  }

  public long appendedNanos() {
    return appendedNanos;
  }

  /** The applying thread has taken the entry. */
  public void markApplying() {
    applying = true;
  }

  boolean applying() {
    return applying;
  }

  public boolean isDone() {
    return done.get();
  }

  /** The entry is applied; one result per command, where this replica knows it. */
  public void complete(List<@Nullable CommandResult> results, EntryTimes times) {
    if (done.compareAndSet(false, true)) {
      whenDone.run();
      for (int i = 0; i < waiting.size(); i++) {
        TimedOutcome future = waiting.get(i);
        CommandResult result = i < results.size() ? results.get(i) : null;
        if (result == null) {
          future.completeExceptionally(
              ProposalException.unknownOutcome(
                  "the command is committed, but this replica stops or repairs the shard; retry",
                  null,
                  null));
        } else if (result instanceof CommandResult.TooManyClients) {
          future.completeExceptionally(tooManyClients());
        } else if (result instanceof CommandResult.TooManyIntents) {
          future.completeExceptionally(
              ProposalException.retryAfter(
                  ProposalException.Reason.OVERLOADED,
                  TOO_MANY_INTENTS_RETRY_MILLIS,
                  "the shard holds as many unfinished transactions as it can; retry later"));
        } else if (result instanceof CommandResult.Deferred) {
          future.completeExceptionally(
              ProposalException.retryAfter(
                  ProposalException.Reason.NOT_READY,
                  1,
                  "the command needs another log entry; retry"));
        } else {
          future.applied(result, times);
        }
      }
    }
  }

  private static ProposalException tooManyClients() {
    return ProposalException.retryAfter(
        ProposalException.Reason.OVERLOADED,
        TOO_MANY_CLIENTS_RETRY_MILLIS,
        "the shard remembers as many clients as it can; let fewer clients, which live longer, write"
            + " to it, or write without a session");
  }

  /** The entry was refused or lost sight of. */
  public void fail(ProposalException why) {
    if (done.compareAndSet(false, true)) {
      whenDone.run();
      for (TimedOutcome caller : waiting) {
        caller.completeExceptionally(why);
      }
    }
  }
}
