package io.silkkv.raftsm.consensus;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader may answer linearizable reads from its applied state. One per group.
 *
 * <p>A leader has applied every write that it acknowledged, and (once it applied an entry of its
 * own term) every write that earlier leaders acknowledged. So its applied state may be read as long
 * as no later leader existed when the read began. Both answers below prove that with requests which
 * a majority accepted in the current term:
 *
 * <ul>
 *   <li>{@link #confirm}: the majority accepted requests that are younger than the call. These are
 *       the questions of the {@link RollCall}, and heartbeats for a follower that does not affirm
 *       those. Their order is that of tickets, so no clock counts.
 *   <li>{@link #leaseHeld()}: the majority accepted requests that are younger than the lease.
 *       Voters wait longer than that before they elect another leader. Costs a look at both clocks,
 *       and is wrong if they have stood still.
 * </ul>
 *
 * <p>Thread-safe. The lock is a leaf: nothing is called under it but {@link Leadership} and {@link
 * FollowerAcks}; futures are completed outside of it.
 */
public final class ReadGate {
  /** How a {@link #confirm} ended. */
  public enum Outcome {
    /** The applied state may be read now. */
    CONFIRMED,
    /** This node does not lead the group (any more). */
    NOT_LEADER,
    /** It leads, but has not applied an entry of its own term yet; this takes milliseconds. */
    NOT_READY,
    /** No majority answered in time: this leader may be cut off. */
    TIMED_OUT,
    /** Too many calls wait already. */
    OVERLOADED
  }

  /** Waiting calls beyond this are refused. */
  public static final int MAX_WAITING = 65_536;

  /**
   * Calls of one thread between two requests. A request with this ticket or a higher is younger.
   */
  private record Batch(
      long ticket,
      long term,
      long arrivedAt,
      Executor thread,
      List<CompletableFuture<Outcome>> calls) {
    void complete(Outcome outcome) {
      run(thread, () -> calls.forEach(call -> call.complete(outcome)));
    }
  }

  /** A follower in one term. Guarded by the gate's lock. */
  private static final class Follower {
    private final FollowerAcks acks;
    private final Runnable triggerHeartbeat;
    private final Runnable tellCommitted;

    /** The highest ticket of a request that it has accepted. */
    private long accepted;

    /** Whether it has not affirmed the last question. */
    private boolean needsHeartbeats;

    /** The lowest ticket that the last triggered heartbeat can have. */
    private long triggered;

    Follower(FollowerAcks acks, Runnable triggerHeartbeat, Runnable tellCommitted) {
      this.acks = acks;
      this.triggerHeartbeat = triggerHeartbeat;
      this.tellCommitted = tellCommitted;
    }
  }

  /** A majority accepted requests created at or after {@code quorumAt} in {@code term}. */
  private record Proof(long term, long quorumAt) {}

  /** No lease of {@code term} or an earlier one counts before {@code until}. */
  private record Pause(long term, long until) {}

  private static final Runnable NOTHING = () -> {};

  private final UUID group;
  private final Leadership view;
  private final RollCall rollCall;
  private final LongSupplier nanoTime;
  private final Suspends suspends;
  private final LongSupplier leaseNanos;
  private final long timeoutNanos;

  /** Written under the lock, read without it. */
  private volatile @Nullable Proof proof;

  /** Written under the lock, read without it. */
  private volatile Pause pause;

  /** No lease of this term or an earlier one counts. Written under the lock, read without it. */
  private volatile long endedTerm = -1;

  /** Of the term of {@link #proof}. Written under the lock, read without it. */
  private volatile long roundTripNanos;

  /** Set once, by the group's replica. */
  private volatile BooleanSupplier watched = () -> false;

  @GuardedBy("this")
  private final Map<String, Follower> followers = new HashMap<>();

  /** In order of arrival. */
  @GuardedBy("this")
  private final ArrayDeque<Batch> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private int waitingCalls;

  /** That of the next request, which takes it before it is sent. */
  private final AtomicLong nextTicket = new AtomicLong(1);

  /** The followers whose answers made the last majority; empty while all are to be asked. */
  @GuardedBy("this")
  private List<String> quickest = List.of();

  /** Whether a call of {@link #askAllIfWaiting} is scheduled. */
  @GuardedBy("this")
  private boolean timed;

  /** The highest ticket that waited at the last tick. */
  @GuardedBy("this")
  private long ticketAtTick;

  /**
   * @param leaseNanos how long a majority's acknowledgement counts, from the creation of the
   *     request; must be shorter than the shortest election timeout by more than clocks drift apart
   * @param timeout how long {@link #confirm} waits for a majority
   */
  public ReadGate(
      UUID group,
      Leadership view,
      RollCall rollCall,
      LongSupplier leaseNanos,
      Duration timeout,
      LongSupplier nanoTime,
      InstantSource wall) {
    this.group = group;
    this.view = view;
    this.rollCall = rollCall;
    this.leaseNanos = leaseNanos;
    this.timeoutNanos = timeout.toNanos();
    this.nanoTime = nanoTime;
    this.suspends = new Suspends(wall, nanoTime);
    this.pause = new Pause(-1, nanoTime.getAsLong());
  }

  /** Whether this is the only voter, and ready: then reads need no confirmation. Never blocks. */
  public boolean leadsAlone() {
    long term = view.term();
    return alone() && view.leaderReady() && view.term() == term;
  }

  /** Whether a read that starts now is linearizable, provided that clocks run. Never blocks. */
  public boolean leaseHeld() {
    // In this order: terms only grow, so the term after "ready" tells in which term it was said.
    Proof p = proof;
    long now = nanoTime.getAsLong();
    Pause paused = pause;
    if (!view.leaderReady() || (now - paused.until < 0 && (p == null || p.term <= paused.term))) {
      return false;
    }
    if (p != null
        && now - p.quorumAt < leaseNanos.getAsLong()
        && suspends.noneBetween(p.quorumAt, now)) {
      return p.term == view.term() && p.term > endedTerm;
    }
    return alone();
  }

  /**
   * Age of a leader's applied state at most, in nanoseconds: since a majority accepted a request of
   * the present term, before which nobody else can have led. {@link Long#MAX_VALUE} when not known.
   */
  public long ageNanos() {
    Proof p = proof;
    // The term after "ready", as for the lease.
    if (!view.leaderReady()) {
      return Long.MAX_VALUE;
    }
    if (p == null || p.term != view.term()) {
      return alone() ? 0 : Long.MAX_VALUE;
    }
    return unlessSuspended(nanoTime.getAsLong() - p.quorumAt);
  }

  /** The shortest time in which a majority has answered this leader in its term; 0 if unknown. */
  public long roundTripNanos() {
    return roundTripNanos;
  }

  /** An age by the nano clock; {@link Long#MAX_VALUE} when the machine was suspended within it. */
  public long unlessSuspended(long ageNanos) {
    long now = nanoTime.getAsLong();
    return suspends.noneBetween(now - ageNanos, now) ? ageNanos : Long.MAX_VALUE;
  }

  /**
   * Completes when a read of the applied state is linearizable, or with the reason why it is not.
   * Never completes exceptionally.
   *
   * @param thread sends the question, so the calls of its present task share that, and completes
   *     the result. A direct executor does so on a network thread, where nothing may block
   */
  public CompletableFuture<Outcome> confirm(Executor thread) {
    // Noted before "ready" is asked: of a later term nobody has said that it is ready.
    long term = view.term();
    if (!view.leaderReady()) {
      return CompletableFuture.completedFuture(
          view.leader() ? Outcome.NOT_READY : Outcome.NOT_LEADER);
    }
    if (alone() && view.term() == term) {
      return CompletableFuture.completedFuture(Outcome.CONFIRMED);
    }
    CompletableFuture<Outcome> call = new CompletableFuture<>();
    List<String> asked;
    long ticket;
    boolean startsTimer;
    synchronized (this) {
      if (waitingCalls >= MAX_WAITING) {
        return CompletableFuture.completedFuture(Outcome.OVERLOADED);
      }
      waitingCalls++;
      ticket = nextTicket.get();
      for (Iterator<Batch> newest = waiting.descendingIterator(); newest.hasNext(); ) {
        Batch batch = newest.next();
        if (batch.ticket != ticket || batch.term != term) {
          break;
        }
        if (batch.thread.equals(thread)) {
          batch.calls.add(call);
          return call;
        }
      }
      waiting.add(
          new Batch(ticket, term, nanoTime.getAsLong(), thread, new ArrayList<>(List.of(call))));
      asked = quickest;
      startsTimer = !timed && !asked.isEmpty();
      timed |= startsTimer;
    }
    rollCall.want(asked.isEmpty() ? otherVoters() : asked, this);
    run(thread, rollCall::ask);
    if (startsTimer) {
      rollCall.afterPatience(() -> askAllIfWaiting(ticket));
    }
    return call;
  }

  private List<String> otherVoters() {
    List<String> voters = new ArrayList<>(view.peers());
    voters.addAll(view.previousPeers());
    voters.removeIf(view.self()::equals);
    return voters;
  }

  /** Gives up on the quickest followers if a call with this ticket or a lower one still waits. */
  private void askAllIfWaiting(long ticket) {
    Runnable next = NOTHING;
    synchronized (this) {
      timed = !waiting.isEmpty() && waiting.getFirst().ticket > ticket;
      if (timed) {
        long newest = waiting.getLast().ticket;
        next = () -> rollCall.afterPatience(() -> askAllIfWaiting(newest));
      } else if (!waiting.isEmpty()) {
        quickest = List.of();
        next =
            () -> {
              rollCall.want(otherVoters(), this);
              rollCall.ask();
            };
      }
    }
    next.run();
  }

  private static void run(Executor thread, Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException stopping) {
      task.run();
    }
  }

  /** What a peer is to be asked now; null if no call waits for it. */
  synchronized RollCall.@Nullable Asked questionFor(String peerId) {
    Follower follower = followers.get(peerId);
    return follower == null || !isAwaited(follower)
        ? null
        : new RollCall.Asked(
            this, new RollCall.Question(group, follower.acks.term()), nextTicket.getAndIncrement());
  }

  /** A peer has answered a question, or could not be asked. */
  void onAnswer(String peerId, RollCall.Asked asked, boolean affirmed) {
    List<Batch> confirmed;
    Runnable heartbeat;
    synchronized (this) {
      Follower follower = followers.get(peerId);
      if (follower == null || follower.acks.term() != asked.question().term()) {
        return;
      }
      follower.needsHeartbeats = !affirmed;
      confirmed = affirmed ? accept(follower, asked.ticket()) : List.of();
      if (!affirmed && quickest.contains(peerId)) {
        quickest = List.of();
      } else if (!confirmed.isEmpty() && quickest.isEmpty()) {
        quickest = accepting(confirmed.get(confirmed.size() - 1));
      }
      heartbeat = dueHeartbeat(follower);
    }
    heartbeat.run();
    confirmed.forEach(batch -> batch.complete(Outcome.CONFIRMED));
  }

  @GuardedBy("this")
  private boolean isAwaited(Follower follower) {
    return !waiting.isEmpty() && waiting.getLast().ticket > follower.accepted;
  }

  /** Notes an accepted request, and takes the calls that a majority has confirmed with it. */
  @GuardedBy("this")
  private List<Batch> accept(Follower follower, long ticket) {
    follower.accepted = Math.max(follower.accepted, ticket);
    List<Batch> confirmed = new ArrayList<>();
    while (!waiting.isEmpty() && isConfirmed(waiting.getFirst())) {
      confirmed.add(takeFirst());
    }
    return confirmed;
  }

  @GuardedBy("this")
  private boolean isConfirmed(Batch batch) {
    List<String> accepting = accepting(batch);
    String self = view.self();
    // The term last: it vouches for this node's own voice, and for the members that were counted.
    return view.isMajority(voter -> voter.equals(self) || accepting.contains(voter))
        && view.leader()
        && view.term() == batch.term;
  }

  @GuardedBy("this")
  private List<String> accepting(Batch batch) {
    List<String> peerIds = new ArrayList<>();
    for (Follower follower : followers.values()) {
      if (follower.accepted >= batch.ticket && follower.acks.term() == batch.term) {
        peerIds.add(follower.acks.peerId());
      }
    }
    return peerIds;
  }

  @GuardedBy("this")
  private Batch takeFirst() {
    Batch first = waiting.remove();
    waitingCalls -= first.calls.size();
    return first;
  }

  /**
   * A follower has one heartbeat in flight for the calls that wait. A trigger is lost when it meets
   * a request that is just leaving, so it is repeated with each reply until a younger one has left.
   */
  @GuardedBy("this")
  private Runnable dueHeartbeat(Follower follower) {
    boolean inFlight =
        follower.accepted < follower.triggered && follower.acks.lastTicket() >= follower.triggered;
    if (!follower.needsHeartbeats || inFlight || !isAwaited(follower)) {
      return NOTHING;
    }
    follower.triggered = nextTicket.get();
    return follower.triggerHeartbeat;
  }

  /**
   * No lease for a while. To be called before leadership is handed over, because the next leader is
   * then elected without waiting for the lease to end. {@link #confirm} goes on working. A later
   * term has its lease at once: who accepts its requests has left the election, and refuses the
   * order to stand.
   */
  public synchronized void suspendLease(long term, Duration length) {
    pause = new Pause(Math.max(term, pause.term), nanoTime.getAsLong() + length.toNanos());
  }

  /**
   * Ends the lease of a term for good. Only then may voters be released from their promise: a
   * candidate can use that release at any later time.
   */
  public synchronized void endLease(long term) {
    endedTerm = Math.max(term, endedTerm);
  }

  /**
   * Lets followers that do not know it learn now how far the log is committed, at a leader; they
   * would learn it with the next entry or heartbeat only, half an election timeout later.
   */
  public void tellCommitted() {
    List<Runnable> tell;
    synchronized (this) {
      tell = followers.values().stream().map(follower -> follower.tellCommitted).toList();
    }
    tell.forEach(Runnable::run);
  }

  /** Sends each follower a heartbeat now, at a leader. */
  public void triggerHeartbeats() {
    if (!view.leader()) {
      return;
    }
    List<Runnable> triggers;
    synchronized (this) {
      triggers = followers.values().stream().map(follower -> follower.triggerHeartbeat).toList();
    }
    triggers.forEach(Runnable::run);
  }

  /** Says when followers have watchers, which must not wait for the next heartbeat. */
  public void watchedWhile(BooleanSupplier condition) {
    watched = condition;
  }

  /** Whether followers are to hear of the last commit before a pause in the writes. */
  public boolean isWatched() {
    return watched.getAsBoolean();
  }

  /**
   * Gives up calls that have waited too long or whose term is over, and sends heartbeats for those
   * that waited at the last tick already. Call every 100 ms or so.
   */
  public void tick() {
    List<Runnable> actions = new ArrayList<>();
    synchronized (this) {
      long now = nanoTime.getAsLong();
      for (Batch next = waiting.peek(); next != null; next = waiting.peek()) {
        Outcome outcome;
        if (!view.leader() || next.term != view.term()) {
          outcome = Outcome.NOT_LEADER;
        } else if (isConfirmed(next)) {
          // The members have changed.
          outcome = Outcome.CONFIRMED;
        } else if (now - next.arrivedAt >= timeoutNanos) {
          outcome = Outcome.TIMED_OUT;
        } else {
          break;
        }
        Batch ended = takeFirst();
        actions.add(() -> ended.complete(outcome));
      }
      if (!waiting.isEmpty() && waiting.getFirst().ticket <= ticketAtTick) {
        actions.add(this::triggerHeartbeats);
      }
      ticketAtTick = waiting.isEmpty() ? 0 : waiting.getLast().ticket;
    }
    actions.forEach(Runnable::run);
  }

  /** A new appender serves a follower, because a term began or an old appender failed. */
  public synchronized void register(
      FollowerAcks acks, Runnable triggerHeartbeat, Runnable tellCommitted) {
    followers.put(acks.peerId(), new Follower(acks, triggerHeartbeat, tellCommitted));
  }

  /** An appender is about to send a request, which exists since {@code nanos}. */
  public void onSending(FollowerAcks acks, long callId, long nanos) {
    acks.sending(callId, nanos, nextTicket.getAndIncrement());
  }

  /** A follower accepted a request as coming from its leader. */
  public void onAcknowledged(FollowerAcks acks, long callId) {
    long ticket = acks.acknowledge(callId);
    List<Batch> confirmed;
    Runnable heartbeat;
    synchronized (this) {
      Proof p = computeProof();
      if (p != null) {
        Proof last = proof;
        long age = nanoTime.getAsLong() - p.quorumAt;
        if (last == null || last.term != p.term || age < roundTripNanos) {
          roundTripNanos = age;
        }
        proof = p;
      }
      Follower follower = followers.get(acks.peerId());
      if (follower == null || follower.acks.term() != acks.term()) {
        return;
      }
      confirmed = accept(follower, ticket);
      heartbeat = dueHeartbeat(follower);
    }
    heartbeat.run();
    confirmed.forEach(batch -> batch.complete(Outcome.CONFIRMED));
  }

  private boolean alone() {
    return view.peers().size() == 1
        && view.peers().contains(view.self())
        && view.previousPeers().isEmpty();
  }

  @GuardedBy("this")
  private @Nullable Proof computeProof() {
    if (!view.leader()) {
      return null;
    }
    long term = view.term();
    OptionalLong current = quorumTime(view.peers(), term);
    if (current.isEmpty()) {
      return null;
    }
    long quorumAt = current.getAsLong();
    Collection<String> previous = view.previousPeers();
    if (!previous.isEmpty()) {
      // While members change, both majorities must agree.
      OptionalLong old = quorumTime(previous, term);
      if (old.isEmpty()) {
        return null;
      }
      quorumAt = old.getAsLong() - quorumAt < 0 ? old.getAsLong() : quorumAt;
    }
    return new Proof(term, quorumAt);
  }

  /** The newest time such that a majority acknowledged requests created at or after it. */
  @GuardedBy("this")
  private OptionalLong quorumTime(Collection<String> members, long term) {
    boolean member = members.contains(view.self());
    int needed = members.size() / 2 + 1 - (member ? 1 : 0);
    long now = nanoTime.getAsLong();
    if (needed == 0) {
      return OptionalLong.of(now);
    }
    long[] ages = new long[members.size()];
    int count = 0;
    for (String peer : members) {
      Follower follower = followers.get(peer);
      if (follower != null && follower.acks.term() == term) {
        OptionalLong newest = follower.acks.newest();
        if (newest.isPresent()) {
          ages[count++] = now - newest.getAsLong();
        }
      }
    }
    if (count < needed) {
      return OptionalLong.empty();
    }
    Arrays.sort(ages, 0, count);
    return OptionalLong.of(now - ages[needed - 1]);
  }
}
