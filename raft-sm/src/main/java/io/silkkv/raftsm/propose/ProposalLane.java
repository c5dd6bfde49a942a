package io.silkkv.raftsm.propose;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.Backlog;
import io.silkkv.raftsm.Caller;
import io.silkkv.raftsm.FairQueue;
import io.silkkv.raftsm.LaneFigures;
import io.silkkv.raftsm.ProposalException;
import io.silkkv.raftsm.ProposalException.Reason;
import io.silkkv.raftsm.TimedOutcome;
import io.silkkv.raftsm.WaitMeter;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.ShardCommand;
import io.silkkv.raftsm.propose.LaneState.Batch;
import io.silkkv.raftsm.propose.SendRule.Decision;
import io.silkkv.router.Plural;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One lane of a {@link ProposalBatcher}: packs concurrent commands of a group into shared log
 * entries. It tells its {@link LaneState} of every change, asks the {@link SendRule} whether an
 * entry leaves, and sets a timer if the answer depends on the time.
 *
 * <p>Steps that finish transactions go first in an entry, so that its other commands find their
 * locks gone.
 *
 * <p>When more waits than an entry takes, senders get equal shares of its bytes ({@link
 * FairQueue}). A command whose caller would not get the outcome in time is refused, or dropped
 * before it enters an entry ({@link Backlog}).
 *
 * <p>Entries are closed and handed over by one task at a time, not by the callers: until that task
 * runs, other callers join the batch. It runs on a shared executor. Under a light load that wakeup
 * would gather nobody, so it runs on the caller's event loop, after what that has read.
 *
 * <p>Thread-safe. The lock is a leaf: nothing is called while it is held, but the clock and the
 * {@link Caller}s.
 */
@SuppressWarnings("UnnecessaryLambda") // Its tasks are made once, and not for each command.
final class ProposalLane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProposalLane.class);

  private static final Runnable NOTHING = () -> {};

  /** More is not copied on an event loop, where gets would wait for it. */
  private static final int MOST_LOOP_BYTES = 128 << 10;

  /** For a sender with less than this part of the queue, the queue is twice as long. */
  private static final int MODEST_PART = 64;

  private final long group;
  private final LaneOptions options;
  private final ProposalSink sink;
  private final InstantSource clock;
  private final ProposalThreads threads;

  // Made once, since a lone caller needs them for each command.
  private final Runnable drainTask = this::drain;
  private final Runnable drainOnExecutor = () -> schedule(false);
  private final Runnable drainOnLoop = () -> schedule(true);

  private final Object lock = new Object();

  @GuardedBy("lock")
  private final FairQueue<QueuedCommand> queue =
      new FairQueue<>(ArrayDeque::new, waiting -> waiting.encoded.length);

  @GuardedBy("lock")
  private final Deque<QueuedCommand> finishing = new ArrayDeque<>();

  @GuardedBy("lock")
  private final Backlog backlog = new Backlog();

  @GuardedBy("lock")
  private final LaneState state;

  /** Whether a timer is set for {@link #timerNanos}. Others may be set for later times. */
  @GuardedBy("lock")
  private boolean timerSet;

  @GuardedBy("lock")
  private long timerNanos;

  /** Whether the task is scheduled or running. */
  @GuardedBy("lock")
  private boolean draining;

  @GuardedBy("lock")
  private boolean closed;

  @GuardedBy("lock")
  private long proposedCommands;

  @GuardedBy("lock")
  private long proposedEntries;

  @GuardedBy("lock")
  private long refusedCommands;

  @GuardedBy("lock")
  private final WaitMeter waits;

  ProposalLane(
      long group,
      LaneOptions options,
      ProposalSink sink,
      InstantSource clock,
      ProposalThreads threads) {
    this.group = group;
    this.options = options;
    this.state = new LaneState(options, threads.now());
    this.sink = sink;
    this.clock = clock;
    this.threads = threads;
    this.waits = new WaitMeter(threads.now());
  }

  /** Takes a command, or fails its future with a {@link ProposalException}. */
  void propose(QueuedCommand command, long now) {
    ProposalException refusal;
    Runnable next = NOTHING;
    synchronized (lock) {
      refusal = refusal(command, now);
      if (refusal == null) {
        enqueue(command, now);
        next = plan(now, state.isLight() && state.queuedBytes <= MOST_LOOP_BYTES);
      }
    }
    if (refusal != null) {
      command.future.completeExceptionally(refusal);
    }
    next.run();
  }

  @GuardedBy("lock")
  private @Nullable ProposalException refusal(QueuedCommand command, long now) {
    if (closed) {
      return ProposalException.of(Reason.CLOSED, "group " + group + " is closed on this node");
    }
    int bytes = command.encoded.length;
    Object sender = command.sender;
    boolean full =
        !hasRoom(bytes, 1) && !((command.finishes() || isModest(sender)) && hasRoom(bytes, 2));
    if (full || !command.hasTime(now, backlog.forecast(queue.costAhead(sender, bytes)))) {
      return shed(command, now);
    }
    return null;
  }

  @GuardedBy("lock")
  private ProposalException shed(QueuedCommand command, long now) {
    refusedCommands++;
    return ProposalException.shed(
        Math.max(options.retryMillis(), backlog.retryMillis(command.encoded.length, now)),
        "group "
            + group
            + " is overloaded, with "
            + Plural.of(queue.size(), "command")
            + " of "
            + state.queuedBytes
            + " bytes waiting; retry later");
  }

  @GuardedBy("lock")
  private void enqueue(QueuedCommand command, long now) {
    if (command.finishes()) {
      finishing.add(command);
    } else {
      queue.add(command.sender, command);
    }
    state.queued(command.encoded.length, command.lingers(), now);
  }

  @GuardedBy("lock")
  private QueuedCommand dequeue() {
    QueuedCommand next = finishing.isEmpty() ? queue.remove() : finishing.remove();
    state.dequeued(next.encoded.length, next.lingers());
    return next;
  }

  @GuardedBy("lock")
  private boolean hasRoom(int bytes, long times) {
    return state.queuedCommands() < times * options.queuedCommands()
        && state.queuedBytes + bytes <= times * options.queuedBytes();
  }

  /** A sender that fills the queue must not lock out those that ask for little. */
  @GuardedBy("lock")
  private boolean isModest(@Nullable Object sender) {
    return queue.sizeOf(sender) * MODEST_PART < options.queuedCommands()
        && queue.costOf(sender) * MODEST_PART < options.queuedBytes();
  }

  /** What a command takes to its outcome: the rest of the entry before it, and its own. */
  long serviceNanos() {
    synchronized (lock) {
      return 2 * state.latencyNanos;
    }
  }

  ProposalBatcher.Counts counts() {
    synchronized (lock) {
      return new ProposalBatcher.Counts(proposedCommands, proposedEntries);
    }
  }

  LaneFigures figures() {
    long now = threads.now();
    synchronized (lock) {
      return new LaneFigures(
          state.queuedCommands(),
          state.queuedBytes,
          state.entriesInFlight,
          waits.figures(now),
          refusedCommands,
          proposedEntries);
    }
  }

  /** Refuses what waits and what comes; entries in flight end through the log. */
  @Override
  public void close() {
    List<QueuedCommand> dropped;
    synchronized (lock) {
      closed = true;
      dropped = new ArrayList<>(queue.drain());
      dropped.addAll(finishing);
      finishing.clear();
      for (QueuedCommand command : dropped) {
        state.dequeued(command.encoded.length, command.lingers());
      }
    }
    ProposalException why =
        ProposalException.of(
            Reason.CLOSED, "group " + group + " was closed before the command left");
    for (QueuedCommand command : dropped) {
      // Its caller may go on to another log, and must not take itself for waiting here.
      ProposalBatcher.claim(command.caller());
      command.future.completeExceptionally(why);
    }
  }

  /**
   * Asks the rule after a change.
   *
   * @param onLoop whether the caller's event loop should close the entry
   * @return what to do once the lock is released
   */
  @GuardedBy("lock")
  private Runnable plan(long now, boolean onLoop) {
    if (draining) {
      return NOTHING;
    }
    Decision decision = SendRule.decide(state, now);
    if (decision == Decision.SEND) {
      draining = true;
      return onLoop ? drainOnLoop : drainOnExecutor;
    }
    long until = decision.untilNanos(state);
    // Most waits end early. Their timer serves the next ones, which saves its thread a wakeup each.
    if (!decision.isTimed() || (timerSet && timerNanos - until <= 0)) {
      return NOTHING;
    }
    timerSet = true;
    timerNanos = until;
    return () -> setTimer(until, now);
  }

  private void setTimer(long until, long now) {
    int micros = (int) TimeUnit.NANOSECONDS.toMicros(until - now - 1) + 1;
    try {
      threads.after(micros, () -> timerEnded(until, false));
    } catch (RejectedExecutionException shutDown) {
      timerEnded(until, true);
    }
  }

  private void timerEnded(long until, boolean shutDown) {
    long now = threads.now();
    Runnable next;
    synchronized (lock) {
      timerSet &= timerNanos != until;
      if (shutDown) {
        state.stopWaiting(now);
      }
      next = plan(now, false);
    }
    next.run();
  }

  private void schedule(boolean onLoop) {
    Executor loop = onLoop ? threads.callersLoop().get() : null;
    try {
      (loop == null ? threads.executor() : loop).execute(drainTask);
    } catch (RejectedExecutionException shutDown) {
      close();
    }
  }

  /** Closes entries until all slots are taken or nothing waits. */
  private void drain() {
    for (Batch batch = take(); batch != null; batch = take()) {
      // What is thrown here must end these callers only: an entry that never ends takes a slot for
      // ever, and a task that never ends takes them all.
      Proposal proposal = null;
      try {
        proposal = close(batch);
        sink.append(proposal);
      } catch (RuntimeException | Error failure) {
        LOG.error("group {}: handing an entry to the log failed", group, failure);
        fail(batch, proposal, failure);
      }
    }
  }

  private Proposal close(Batch taken) {
    List<QueuedCommand> batch = taken.commands();
    List<byte[]> encoded = new ArrayList<>(batch.size());
    List<ShardCommand> commands = new ArrayList<>(batch.size());
    List<TimedOutcome> callers = new ArrayList<>(batch.size());
    for (QueuedCommand waiting : batch) {
      encoded.add(waiting.encoded);
      commands.add(waiting.command);
      callers.add(waiting.future);
    }
    // The format has no times before 1970, which a clock that was never set may show.
    long now = Math.max(0, clock.millis());
    var entry = new LogEntry.Commands(now, threads.sessionBytes().getAsLong(), commands);
    return new Proposal(
        EntryCodec.entry(group, entry, encoded), entry, callers, () -> slotFree(taken));
  }

  private void fail(Batch batch, @Nullable Proposal proposal, Throwable failure) {
    ProposalException why =
        ProposalException.unknownOutcome(
            "group " + group + ": handing the command to the log failed; retry", null, failure);
    if (proposal != null) {
      proposal.fail(why);
      return;
    }
    slotFree(batch);
    for (QueuedCommand waiting : batch.commands()) {
      waiting.future.completeExceptionally(why);
    }
  }

  /** The commands of the next entry; null when none may leave now, which ends the task. */
  private @Nullable Batch take() {
    List<Runnable> refusals = new ArrayList<>(0);
    Batch batch;
    Runnable next;
    long spacingNanos = threads.entrySpacingNanos().getAsLong();
    long now = threads.now();
    synchronized (lock) {
      boolean leaves = SendRule.decide(state, now) == Decision.SEND;
      batch = leaves ? fill(spacingNanos, now, refusals) : null;
      draining = batch != null;
      next = plan(now, false);
    }
    next.run();
    refusals.forEach(Runnable::run);
    return batch;
  }

  /**
   * Null when all that waited is dropped.
   *
   * @param refusals gets what tells the callers of dropped commands
   */
  @GuardedBy("lock")
  private @Nullable Batch fill(long spacingNanos, long now, List<Runnable> refusals) {
    List<QueuedCommand> batch = new ArrayList<>();
    long bytes = 0;
    int callers = 0;
    while (nextFits(batch.isEmpty() ? Long.MAX_VALUE : state.entryBytes() - bytes)) {
      QueuedCommand next = dequeue();
      if (next.claim(backlog, now)) {
        batch.add(next);
        bytes += next.encoded.length;
        callers += next.lingers() ? 0 : 1;
        waits.add(now - next.sinceNanos, now);
      } else {
        ProposalException why = shed(next, now);
        refusals.add(() -> next.future.completeExceptionally(why));
      }
    }
    if (queue.isEmpty()) {
      backlog.drained();
    } else {
      backlog.served(bytes, now);
    }
    if (batch.isEmpty()) {
      return null;
    }
    proposedCommands += batch.size();
    proposedEntries++;
    return state.sent(batch, callers, bytes, spacingNanos, now);
  }

  @GuardedBy("lock")
  private boolean nextFits(long room) {
    QueuedCommand next =
        finishing.isEmpty() && !queue.isEmpty() ? queue.element() : finishing.peek();
    return next != null && next.encoded.length <= room;
  }

  private void slotFree(Batch batch) {
    long now = threads.now();
    long roundTripNanos = sink.roundTripNanos();
    Runnable next;
    synchronized (lock) {
      state.ended(batch, roundTripNanos, now);
      backlog.finished(now - batch.sentNanos());
      next = plan(now, false);
    }
    next.run();
  }
}
