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
import io.silkkv.router.Plural;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One lane of a {@link ProposalBatcher}: packs concurrent commands of a group into shared log
 * entries. While no entry of the lane is in flight, a batch is closed at once; while some are, it
 * is closed when it fills an entry and fewer than the allowed ones are in flight (the rule that TCP
 * uses for small segments). A lone command leaves at once, under load they gather while the entry
 * before them is written and replicated, and a bulk load still keeps several full entries under
 * way. What an entry costs is itself, not its bytes, so two half-full ones are slower than one:
 * after an entry ended, the next one waits a moment for the callers that it answered, see {@link
 * ReturnWait}. That wait needs a timer; one is armed at a time, and while entries follow each other
 * it stays armed instead of being started, and its thread being woken, for each of them.
 *
 * <p>Where the network takes most of an entry's time, that rule would add half a round trip to each
 * command. There, entries that are not full overlap too, as far as the {@link SendWindow} allows.
 *
 * <p>Under a light load there is nobody to share an entry with, so nobody waits: up to {@value
 * #FEW} commands travel in entries of their own.
 *
 * <p>Near the volume's limit on IOPS, entries that are not full keep a distance ({@link
 * EntryPace}). Commands then gather here, and not in the volume's queue, where reads would wait
 * with them.
 *
 * <p>Steps that finish transactions have no caller who waits and returns. They go first in an
 * entry, so that its other commands find their locks gone, and count neither as load nor as
 * callers. Alone they wait a moment for any other command, even under a light load: one entry then
 * ends a caller's transaction and begins the next.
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
final class ProposalLane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProposalLane.class);

  private static final long NANOS_PER_MICRO = 1_000;

  /** Commands under way at a time that are a light load. */
  private static final int FEW = 3;

  /** So many entries in a row must have ended under such a load. */
  private static final int LIGHT_ENTRIES = 32;

  /** More is not copied on an event loop, where gets would wait for it. */
  private static final int MOST_LOOP_BYTES = 128 << 10;

  /** For a sender with less than this part of the queue, the queue is twice as long. */
  private static final int MODEST_PART = 64;

  private final long group;
  private final LaneOptions options;
  private final ProposalSink sink;
  private final InstantSource clock;
  private final ProposalThreads threads;

  /** The shortest wait. A timer armed for longer would be late for one that begins meanwhile. */
  private final int timerMicros;

  private final Object lock = new Object();

  @GuardedBy("lock")
  private final FairQueue<QueuedCommand> queue =
      new FairQueue<>(ArrayDeque::new, waiting -> waiting.encoded.length);

  @GuardedBy("lock")
  private final Deque<QueuedCommand> finishing = new ArrayDeque<>();

  @GuardedBy("lock")
  private final Backlog backlog = new Backlog();

  @GuardedBy("lock")
  private long queuedBytes;

  @GuardedBy("lock")
  private int inFlight;

  @GuardedBy("lock")
  private int commandsInFlight;

  /** Up to {@link #LIGHT_ENTRIES}. */
  @GuardedBy("lock")
  private int lightEntries;

  @GuardedBy("lock")
  private final ReturnWait wait = new ReturnWait();

  @GuardedBy("lock")
  private final SendWindow window;

  @GuardedBy("lock")
  private final EntryPace pace;

  @GuardedBy("lock")
  private final WorkInFlight work;

  /** When the present wait ends. */
  @GuardedBy("lock")
  private long waitEndNanos;

  /** Whether a call of {@link #timeOver} is to come. */
  @GuardedBy("lock")
  private boolean timerArmed;

  /** Whether a wait began since the timer was armed: then another one may begin any moment. */
  @GuardedBy("lock")
  private boolean waitedSince;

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

  /** The commands of one entry. */
  private record Batch(List<QueuedCommand> commands, long bytes, long aheadBytes, long sentNanos) {}

  ProposalLane(
      long group,
      LaneOptions options,
      SendWindow window,
      ProposalSink sink,
      InstantSource clock,
      ProposalThreads threads) {
    this.group = group;
    this.options = options;
    this.window = window;
    this.pace = new EntryPace(threads.now());
    this.work = new WorkInFlight(options.entryBytes());
    this.sink = sink;
    this.clock = clock;
    this.threads = threads;
    this.timerMicros = ReturnWait.micros(options.returnWaitMicros(), 1);
    this.waits = new WaitMeter(threads.now());
  }

  /** Takes a command, or fails its future with a {@link ProposalException}. */
  void propose(QueuedCommand command) {
    ProposalException refusal;
    boolean wake = false;
    boolean onLoop = false;
    boolean arm = false;
    synchronized (lock) {
      refusal = refusal(command);
      if (refusal == null) {
        arm = enqueue(command);
        wake = !draining && mayLeave();
        draining |= wake;
        onLoop = isLight() && queuedBytes <= MOST_LOOP_BYTES;
      }
    }
    if (refusal != null) {
      command.future.completeExceptionally(refusal);
    }
    if (wake) {
      Executor loop = onLoop ? threads.callersLoop().get() : null;
      schedule(loop == null ? threads.executor() : loop);
    }
    if (arm) {
      arm(timerMicros);
    }
  }

  @GuardedBy("lock")
  private @Nullable ProposalException refusal(QueuedCommand command) {
    if (closed) {
      return ProposalException.of(Reason.CLOSED, "group " + group + " is closed on this node");
    }
    int bytes = command.encoded.length;
    Object sender = command.sender;
    Caller caller = command.caller();
    boolean full =
        !hasRoom(bytes, 1) && !((command.finishes() || isModest(sender)) && hasRoom(bytes, 2));
    if (full
        || (caller != null
            && !caller.hasTime(
                command.sinceNanos, backlog.forecast(queue.costAhead(sender, bytes))))) {
      return shed(command, command.sinceNanos);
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
            + queuedBytes
            + " bytes waiting; retry later");
  }

  /**
   * @return whether the timer is to be armed
   */
  @GuardedBy("lock")
  private boolean enqueue(QueuedCommand command) {
    queuedBytes += command.encoded.length;
    if (!command.finishes()) {
      queue.add(command.sender, command);
      return false;
    }
    boolean alone = queue.isEmpty() && finishing.isEmpty();
    finishing.add(command);
    return options.returnWaitMicros() > 0
        && alone
        && wait.beginForAny()
        && waitFrom(command.sinceNanos, options.returnWaitMicros());
  }

  @GuardedBy("lock")
  private boolean hasRoom(int bytes, long times) {
    return queue.size() + finishing.size() < times * options.queuedCommands()
        && queuedBytes + bytes <= times * options.queuedBytes();
  }

  /** A sender that fills the queue must not lock out those that ask for little. */
  @GuardedBy("lock")
  private boolean isModest(@Nullable Object sender) {
    return queue.sizeOf(sender) * MODEST_PART < options.queuedCommands()
        && queue.costOf(sender) * MODEST_PART < options.queuedBytes();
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
          queue.size() + finishing.size(),
          queuedBytes,
          inFlight,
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
      queuedBytes = 0;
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

  private void schedule() {
    schedule(threads.executor());
  }

  private void schedule(Executor executor) {
    try {
      executor.execute(this::drain);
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
    Batch batch = null;
    int pauseMicros = 0;
    long spacingNanos = threads.entrySpacingNanos().getAsLong();
    long now = threads.now();
    synchronized (lock) {
      if (mayLeave()) {
        batch = fill(now, refusals);
      }
      draining = batch != null;
      if (draining) {
        pauseMicros = pace.sent(spacingNanos, now);
      }
    }
    if (pauseMicros > 0) {
      pauseFor(pauseMicros);
    }
    refusals.forEach(Runnable::run);
    return batch;
  }

  private void pauseFor(int micros) {
    try {
      threads.after(micros, this::resume);
    } catch (RejectedExecutionException shutDown) {
      resume();
    }
  }

  private void resume() {
    boolean wake;
    synchronized (lock) {
      pace.resume();
      wake = !draining && mayLeave();
      draining |= wake;
    }
    if (wake) {
      schedule();
    }
  }

  /**
   * Null when all that waited is dropped.
   *
   * @param refusals gets what tells the callers of dropped commands
   */
  @GuardedBy("lock")
  private @Nullable Batch fill(long now, List<Runnable> refusals) {
    List<QueuedCommand> batch = new ArrayList<>();
    long bytes = 0;
    while (nextFits(batch.isEmpty() ? Long.MAX_VALUE : work.entryBytes() - bytes)) {
      QueuedCommand next = finishing.isEmpty() ? queue.remove() : finishing.remove();
      queuedBytes -= next.encoded.length;
      if (next.claim(backlog, now)) {
        batch.add(next);
        bytes += next.encoded.length;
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
    wait.end();
    inFlight++;
    commandsInFlight += callers(batch);
    proposedCommands += batch.size();
    proposedEntries++;
    window.sent(bytes);
    return new Batch(batch, bytes, work.sent(bytes), now);
  }

  @GuardedBy("lock")
  private boolean nextFits(long room) {
    QueuedCommand next =
        finishing.isEmpty() && !queue.isEmpty() ? queue.element() : finishing.peek();
    return next != null && next.encoded.length <= room;
  }

  private static int callers(List<QueuedCommand> batch) {
    int callers = 0;
    for (QueuedCommand waiting : batch) {
      callers += waiting.finishes() ? 0 : 1;
    }
    return callers;
  }

  /** Whether an entry may be closed now. */
  @GuardedBy("lock")
  private boolean mayLeave() {
    if ((queue.isEmpty() && finishing.isEmpty()) || !work.hasRoom()) {
      return false;
    }
    boolean held = wait.holds(queue.size());
    if (pace.isPausing() && queuedBytes < work.entryBytes()) {
      return false;
    }
    if (queuedBytes >= work.entryBytes()
        || (isLight() && commandsInFlight + queue.size() <= FEW && !(held && queue.isEmpty()))) {
      return inFlight < options.entriesInFlight() || window.hasRoom(inFlight);
    }
    return !held
        && window.hasRoom(inFlight)
        && window.isFairShare(queue.size() + finishing.size(), commandsInFlight);
  }

  @GuardedBy("lock")
  private boolean isLight() {
    return lightEntries == LIGHT_ENTRIES;
  }

  private void slotFree(Batch batch) {
    int answered = callers(batch.commands());
    long now = threads.now();
    long roundTripNanos = sink.roundTripNanos();

    boolean wake;
    boolean arm = false;
    synchronized (lock) {
      boolean few = commandsInFlight + queue.size() <= 2 * FEW;
      lightEntries = few && answered <= FEW ? Math.min(LIGHT_ENTRIES, lightEntries + 1) : 0;
      inFlight--;
      window.ended(batch.bytes(), now - batch.sentNanos(), roundTripNanos);
      work.ended(
          batch.bytes(), batch.commands().size(), batch.aheadBytes(), now - batch.sentNanos());
      backlog.finished(now - batch.sentNanos());
      commandsInFlight -= answered;
      if (options.returnWaitMicros() > 0
          && !isLight()
          && inFlight == 0
          && !closed
          && wait.begin(answered, queue.size())) {
        int micros = ReturnWait.micros(options.returnWaitMicros(), answered);
        // Callers of transactions may need the vote of another group before they return.
        arm = waitFrom(now, answered < batch.commands().size() ? 2 * micros : micros);
      }
      wake = !draining && mayLeave();
      draining |= wake;
    }
    if (wake) {
      schedule();
    }
    if (arm) {
      arm(timerMicros);
    }
  }

  /**
   * @return whether the timer is to be armed
   */
  @GuardedBy("lock")
  private boolean waitFrom(long now, int micros) {
    waitEndNanos = now + micros * NANOS_PER_MICRO;
    waitedSince = true;
    boolean arm = !timerArmed;
    timerArmed = true;
    return arm;
  }

  private void arm(int micros) {
    try {
      threads.after(micros, this::timeOver);
    } catch (RejectedExecutionException shutDown) {
      boolean wake;
      synchronized (lock) {
        timerArmed = false;
        wake = endWait();
      }
      if (wake) {
        schedule();
      }
    }
  }

  /** The timer's time has come: for the present wait, for one that has ended, or too early. */
  private void timeOver() {
    long now = threads.now();
    boolean wake = false;
    int again = 0;
    synchronized (lock) {
      if (!wait.isWaiting()) {
        again = waitedSince ? timerMicros : 0;
      } else if (now - waitEndNanos < 0) {
        again =
            (int)
                Math.min(timerMicros, (waitEndNanos - now + NANOS_PER_MICRO - 1) / NANOS_PER_MICRO);
      } else {
        wake = endWait();
      }
      waitedSince = wait.isWaiting();
      again = closed ? 0 : again;
      timerArmed = again > 0;
    }
    if (wake) {
      schedule();
    }
    if (again > 0) {
      arm(again);
    }
  }

  /**
   * @return whether the task is to be scheduled
   */
  @GuardedBy("lock")
  private boolean endWait() {
    wait.expire();
    boolean wake = !draining && mayLeave();
    draining |= wake;
    return wake;
  }
}
