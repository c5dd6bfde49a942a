package io.silkkv.raftsm.consensus;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader may answer a linearizable read from its applied state: by a round of
 * ReadIndex ({@link #confirm}) or by its lease ({@link #leaseHeld}). One per group.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>No read passes in a term before the leader has applied an entry of that term. From then on
 *       it has applied every write that any leader has acknowledged, or that a follower shows,
 *       unless a later leader exists. The rest proves that none did when the read began.
 *   <li>{@link #confirm} succeeds only if a majority has accepted requests of the read's term that
 *       were sent after the call, and this node still leads in that term. Tickets decide the order,
 *       never a clock; see {@link PendingReads}.
 *   <li>The lease counts from when a request was created, not from its reply, and only if that
 *       asked for a promise, and the follower accepted it in the current term. It is shorter than
 *       the time for which that follower then refuses to vote. It does not count across a suspend
 *       of the machine.
 *   <li>A leader suspends its lease before it tells a follower to campaign, and ends it before any
 *       voter is released from that promise. A lease that has ended never comes back in its term.
 *   <li>While the members change, "a majority" is one of both configurations. The only voter of a
 *       group is its own majority, and needs neither a round nor a lease.
 * </ol>
 *
 * <p>Raft's ReadIndex notes the commit index and waits until that is applied. Invariant 1 saves the
 * wait: the leader acknowledges a write, and announces its commit, only after applying it. So reads
 * do not queue behind writes. Ratis' own reads are not used, because they break invariants 2 and 3
 * (docs/ratis.md). The lease saves the round, but is wrong if both of the node's clocks stand
 * still, and voters must wait for its end. So a leader has one only where the operator has chosen
 * that.
 *
 * <p>Thread-safe. The lock is a leaf: nothing is called under it but {@link Leadership} and {@link
 * FollowerAcks}.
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

  private record Appender(FollowerAcks acks, Runnable tellCommitted) {}

  /** A majority accepted requests created at or after {@code quorumAt} in {@code term}. */
  private record Proof(long term, long quorumAt) {}

  /** No lease of {@code term} or an earlier one counts before {@code until}. */
  private record Pause(long term, long until) {}

  private final Leadership view;
  private final PendingReads pendingReads;
  private final LongSupplier nanoTime;
  private final SuspendDetector suspends;
  private final LongSupplier leaseNanos;

  /** Written under the lock, read without it. */
  private volatile @Nullable Proof proof;

  /** Like {@link #proof}, of the requests that asked for a promise. */
  private volatile @Nullable Proof promises;

  /** Set once, by the server. */
  private volatile BooleanSupplier leaseWanted = () -> false;

  /** Written under the lock, read without it. */
  private volatile Pause pause;

  /** No lease of this term or an earlier one counts. Written under the lock, read without it. */
  private volatile long endedTerm = -1;

  /** Of the term of {@link #proof}. Written under the lock, read without it. */
  private volatile long roundTripNanos;

  /** Set once, by the group's replica. */
  private volatile BooleanSupplier watched = () -> false;

  @GuardedBy("this")
  private final Map<String, Appender> appenders = new HashMap<>();

  /**
   * @param leaseNanos how long a majority's acknowledgement counts, from the creation of the
   *     request; must be shorter than the shortest election timeout by more than clocks drift apart
   * @param timeout how long {@link #confirm} waits for a majority
   */
  public ReadGate(
      UUID group,
      Leadership view,
      LeaderCheck leaderCheck,
      LongSupplier leaseNanos,
      Duration timeout,
      LongSupplier nanoTime,
      InstantSource wall) {
    this.view = view;
    this.pendingReads = new PendingReads(group, view, leaderCheck, timeout, nanoTime);
    this.leaseNanos = leaseNanos;
    this.nanoTime = nanoTime;
    this.suspends = new SuspendDetector(wall, nanoTime);
    this.pause = new Pause(-1, nanoTime.getAsLong());
  }

  /** Whether this is the only voter, and ready: then reads need no confirmation. Never blocks. */
  public boolean leadsAlone() {
    long term = view.term();
    return alone() && view.leaderReady() && view.term() == term;
  }

  /** Whether a read that starts now is linearizable, provided that clocks run. Never blocks. */
  public boolean leaseHeld() {
    return holds(promises, leaseNanos.getAsLong());
  }

  /**
   * Whether a majority has followed this leader for about the last election timeout, and it is not
   * handing over. Without promises that proves nothing, so it may decide only timing.
   */
  public boolean hasMajority() {
    return holds(proof, leaseNanos.getAsLong());
  }

  /** Like {@link #hasMajority()}, within a time of the caller's. */
  public boolean hasMajority(Duration within) {
    return holds(proof, within.toNanos());
  }

  /** Says when requests ask for promises. It may change at any moment; see invariant 3. */
  public void leaseWhile(BooleanSupplier condition) {
    leaseWanted = condition;
  }

  /** Whether the next request is to ask for a promise. */
  public boolean wantsLease() {
    return leaseWanted.getAsBoolean();
  }

  private boolean holds(@Nullable Proof p, long nanos) {
    // In this order: terms only grow, so the term after "ready" tells in which term it was said.
    long now = nanoTime.getAsLong();
    Pause paused = pause;
    if (!view.leaderReady() || (now - paused.until < 0 && (p == null || p.term <= paused.term))) {
      return false;
    }
    if (p != null && now - p.quorumAt < nanos && suspends.noneBetween(p.quorumAt, now)) {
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
    return pendingReads.await(term, thread);
  }

  /**
   * No lease for a while. To be called before leadership is handed over, because the next leader is
   * then elected without waiting for the lease to end. {@link #confirm} goes on working. A later
   * term has its lease at once: who accepts its requests has left the election, and refuses the
   * order to campaign.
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
      tell = appenders.values().stream().map(Appender::tellCommitted).toList();
    }
    tell.forEach(Runnable::run);
  }

  /** Says when followers have watchers, which must not wait for the next heartbeat. */
  public void watchedWhile(BooleanSupplier condition) {
    watched = condition;
  }

  /** Whether followers are to hear of the last commit before a pause in the writes. */
  public boolean isWatched() {
    return watched.getAsBoolean();
  }

  /** Gives up calls that have waited too long or whose term is over. Call every 100 ms or so. */
  public void tick() {
    pendingReads.tick();
  }

  /** A new appender serves a follower, because a term began or an old appender failed. */
  public void register(FollowerAcks acks, Runnable triggerHeartbeat, Runnable tellCommitted) {
    synchronized (this) {
      appenders.put(acks.peerId(), new Appender(acks, tellCommitted));
    }
    pendingReads.register(acks, triggerHeartbeat);
  }

  /** An appender is about to send a request, which exists since {@code nanos}. */
  public void onSending(FollowerAcks acks, long callId, long nanos, boolean asksForPromise) {
    acks.sending(callId, nanos, pendingReads.drawTicket(), asksForPromise);
  }

  /** A follower accepted a request as coming from its leader. */
  public void onAcknowledged(FollowerAcks acks, long callId) {
    long ticket = acks.acknowledge(callId);

    synchronized (this) {
      Proof p = computeProof(FollowerAcks::newest);
      if (p != null) {
        Proof last = proof;
        long age = nanoTime.getAsLong() - p.quorumAt;
        assert age >= 0 : "invariant 3: the lease counts from the future";
        if (last == null || last.term != p.term || age < roundTripNanos) {
          roundTripNanos = age;
        }
        proof = p;
      }
      // Old promises must not stay: the voters may change before a lease is wanted again.
      promises = wantsLease() ? computeProof(FollowerAcks::newestPromised) : null;
    }
    pendingReads.onAcknowledged(acks, ticket);
  }

  private boolean alone() {
    return view.peers().size() == 1
        && view.peers().contains(view.self())
        && view.previousPeers().isEmpty();
  }

  @GuardedBy("this")
  private @Nullable Proof computeProof(Function<FollowerAcks, OptionalLong> newestOf) {
    if (!view.leader()) {
      return null;
    }
    long term = view.term();
    OptionalLong current = quorumTime(view.peers(), term, newestOf);
    if (current.isEmpty()) {
      return null;
    }
    long quorumAt = current.getAsLong();
    Collection<String> previous = view.previousPeers();
    if (!previous.isEmpty()) {
      // While members change, both majorities must agree.
      OptionalLong old = quorumTime(previous, term, newestOf);
      if (old.isEmpty()) {
        return null;
      }
      quorumAt = old.getAsLong() - quorumAt < 0 ? old.getAsLong() : quorumAt;
    }
    return new Proof(term, quorumAt);
  }

  /** The newest time such that a majority acknowledged requests created at or after it. */
  @GuardedBy("this")
  private OptionalLong quorumTime(
      Collection<String> members, long term, Function<FollowerAcks, OptionalLong> newestOf) {
    boolean member = members.contains(view.self());
    int needed = members.size() / 2 + 1 - (member ? 1 : 0);
    long now = nanoTime.getAsLong();
    if (needed == 0) {
      return OptionalLong.of(now);
    }
    long[] ages = new long[members.size()];
    int count = 0;
    for (String peer : members) {
      Appender appender = appenders.get(peer);
      if (appender != null && appender.acks.term() == term) {
        OptionalLong newest = newestOf.apply(appender.acks);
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
