package io.silkkv.raftsm.propose;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.propose.LaneState.Batch;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.propose.SendRule.Decision;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.queue.FairQueue;
import io.silkkv.raftsm.queue.WaitEstimator;
import io.silkkv.raftsm.queue.WaitMeter;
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
 * A queue that packs the concurrent commands of a group into shared log entries, and keeps some of
 * those in flight: Raft's group commit. A group has two such {@link Lanes}.
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li><b>A command is either logged or refused, and the refusal is certain.</b> It leaves the
 *       queue once, and enters an entry only if it has {@linkplain Caller#claim claimed} its
 *       caller. So a client that is told "not applied" may repeat the write, or report its failure.
 *   <li><b>One task at a time closes entries and hands them to the log.</b> So a sender's commands
 *       reach the log in the order in which they were queued. Only steps that finish transactions
 *       overtake, so that the other commands of their entry find the locks gone.
 *   <li><b>No command is forgotten.</b> While any is queued and the lock is free, that task is
 *       scheduled, a timer is set, or an entry is in flight. The end of each asks the rule again,
 *       and every entry ends exactly once, also if handing it over throws.
 *   <li><b>The queue is bounded</b> by {@link LaneOptions}, in commands and in bytes. Only steps
 *       that finish transactions, and senders that ask for little, may fill it to twice those
 *       bounds.
 *   <li><b>The lock is a leaf.</b> The log, timers, executors and callers' futures are called after
 *       it is released. They may block, or propose the next command.
 * </ol>
 *
 * <p>The algorithm: the lane tells its {@link LaneState} of every change, and asks the {@link
 * SendRule} whether an entry leaves. If so, it schedules the task, which takes commands for as long
 * as they fit, with equal bytes for each sender ({@link FairQueue}). If the answer depends on the
 * time, it sets a timer. A command whose outcome would come too late by the queue's forecast
 * ({@link WaitEstimator}) is refused as it comes, or dropped as it leaves.
 *
 * <p>Why commands queue here, and not in Ratis: most of an entry's cost does not depend on its
 * size, and a command in the log can be neither dropped nor overtaken. With an entry for each
 * command, a flood would use up everybody's deadlines there. And why a task closes the entry, and
 * not the first caller: until the task runs, other callers join the batch. Under a light load its
 * wakeup would gather nobody, so it then runs on the caller's event loop, after what that has read.
 *
 * <p>Thread-safe.
 */
@SuppressWarnings("UnnecessaryLambda") // Its tasks are made once, and not for each command.
final class ProposalLane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProposalLane.class);

  private static final Runnable NOTHING = () -> {};

  /** More is not copied on an event loop, where gets would wait for it. */
  private static final int MAX_LOOP_BYTES = 128 << 10;

  /** For a sender with less than this part of the queue, the queue is twice as long. */
  private static final int MODEST_DIVISOR = 64;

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
  private final WaitEstimator backlog = new WaitEstimator();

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
        next = plan(now, state.isLight() && state.queuedBytes <= MAX_LOOP_BYTES);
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
        !hasCapacity(bytes, 1)
            && !((command.finishes() || isModest(sender)) && hasCapacity(bytes, 2));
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
    assert state.queuedCommands() == queue.size() + finishing.size()
        : "the state mirrors the queue";
    assert state.queuedCommands() <= 2L * options.queuedCommands()
            && state.queuedBytes <= 2 * options.queuedBytes()
        : "invariant 4";
  }

  @GuardedBy("lock")
  private QueuedCommand dequeue() {
    QueuedCommand next = finishing.isEmpty() ? queue.remove() : finishing.remove();
    state.dequeued(next.encoded.length, next.lingers());
    return next;
  }

  @GuardedBy("lock")
  private boolean hasCapacity(int bytes, long times) {
    return state.queuedCommands() < times * options.queuedCommands()
        && state.queuedBytes + bytes <= times * options.queuedBytes();
  }

  /** A sender that fills the queue must not lock out those that ask for little. */
  @GuardedBy("lock")
  private boolean isModest(@Nullable Object sender) {
    return queue.sizeOf(sender) * MODEST_DIVISOR < options.queuedCommands()
        && queue.costOf(sender) * MODEST_DIVISOR < options.queuedBytes();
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

  LaneStatistics statistics() {
    long now = threads.now();
    synchronized (lock) {
      return new LaneStatistics(
          state.queuedCommands(),
          state.queuedBytes,
          state.entriesInFlight,
          waits.statistics(now),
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
      QueuedCommand.claimInAnyCase(command.caller());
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
    assert decision.isTimed() || state.entriesInFlight > 0 || state.queuedCommands() == 0
        : "invariant 3: nothing would end " + decision;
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
        assert !Thread.holdsLock(lock) : "invariant 5";
        proposal = toEntry(batch);
        sink.append(proposal);
      } catch (RuntimeException | Error failure) {
        LOG.error("group {}: handing an entry to the log failed", group, failure);
        fail(batch, proposal, failure);
      }
    }
  }

  private Proposal toEntry(Batch taken) {
    List<QueuedCommand> batch = taken.commands();
    List<byte[]> encoded = new ArrayList<>(batch.size());
    List<RoutedCommand> commands = new ArrayList<>(batch.size());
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
        EntryCodec.entry(group, entry, encoded), entry, callers, () -> entryEnded(taken));
  }

  private void fail(Batch batch, @Nullable Proposal proposal, Throwable failure) {
    ProposalException why =
        ProposalException.unknownOutcome(
            "group " + group + ": handing the command to the log failed; retry", null, failure);
    if (proposal != null) {
      proposal.fail(why);
      return;
    }
    entryEnded(batch);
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
      assert draining : "invariant 2";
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
  private boolean nextFits(long freeBytes) {
    QueuedCommand next =
        finishing.isEmpty() && !queue.isEmpty() ? queue.element() : finishing.peek();
    return next != null && next.encoded.length <= freeBytes;
  }

  private void entryEnded(Batch batch) {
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
