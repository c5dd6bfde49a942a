package io.silkkv.raftsm.consensus;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.consensus.ReadGate.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one group that wait until a majority has accepted requests younger than they are.
 * The requests are questions of the {@link LeaderCheck}, and heartbeats for a follower that does
 * not affirm those. Calls and requests are ordered by tickets from one counter, so clocks only end
 * waits.
 *
 * <p>Thread-safe. The lock is a leaf: nothing is called under it but {@link Leadership} and {@link
 * FollowerAcks}; futures are completed outside of it.
 */
final class PendingReads {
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

  /** A follower in one term. Guarded by the lock. */
  private static final class Follower {
    private final FollowerAcks acks;
    private final Runnable triggerHeartbeat;

    /** The highest ticket of a request that it has accepted. */
    private long accepted;

    /** Whether it has not affirmed the last question. */
    private boolean needsHeartbeats;

    /** The lowest ticket that the last triggered heartbeat can have. */
    private long triggered;

    Follower(FollowerAcks acks, Runnable triggerHeartbeat) {
      this.acks = acks;
      this.triggerHeartbeat = triggerHeartbeat;
    }
  }

  private final UUID group;
  private final Leadership view;
  private final LeaderCheck leaderCheck;
  private final long timeoutNanos;
  private final LongSupplier nanoTime;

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

  PendingReads(
      UUID group,
      Leadership view,
      LeaderCheck leaderCheck,
      Duration timeout,
      LongSupplier nanoTime) {
    this.group = group;
    this.view = view;
    this.leaderCheck = leaderCheck;
    this.timeoutNanos = timeout.toNanos();
    this.nanoTime = nanoTime;
  }

  /** Completes on a thread once a majority has confirmed a term, or with the reason why not. */
  CompletableFuture<Outcome> await(long term, Executor thread) {
    CompletableFuture<Outcome> call = new CompletableFuture<>();
    List<String> asked;
    long ticket;
    boolean startsTimer;
    synchronized (this) {
      if (waitingCalls >= ReadGate.MAX_WAITING) {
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
      assert waiting.isEmpty() || waiting.getLast().ticket <= ticket : "calls wait in order";
      waiting.add(
          new Batch(ticket, term, nanoTime.getAsLong(), thread, new ArrayList<>(List.of(call))));
      asked = quickest;
      startsTimer = !timed && !asked.isEmpty();
      timed |= startsTimer;
    }
    leaderCheck.want(asked.isEmpty() ? otherVoters() : asked, this);
    run(thread, leaderCheck::ask);
    if (startsTimer) {
      leaderCheck.afterHedgeDelay(() -> askAllIfWaiting(ticket));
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
    Runnable next = () -> {};
    synchronized (this) {
      timed = !waiting.isEmpty() && waiting.getFirst().ticket > ticket;
      if (timed) {
        long newest = waiting.getLast().ticket;
        next = () -> leaderCheck.afterHedgeDelay(() -> askAllIfWaiting(newest));
      } else if (!waiting.isEmpty()) {
        quickest = List.of();
        next =
            () -> {
              leaderCheck.want(otherVoters(), this);
              leaderCheck.ask();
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
  synchronized LeaderCheck.@Nullable Asked questionFor(String peerId) {
    Follower follower = followers.get(peerId);
    return follower == null || !isAwaited(follower)
        ? null
        : new LeaderCheck.Asked(
            this,
            new LeaderCheck.Question(group, follower.acks.term()),
            nextTicket.getAndIncrement());
  }

  /** A peer has answered a question, or could not be asked. */
  void onAnswer(String peerId, LeaderCheck.Asked asked, boolean affirmed) {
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
        quickest = accepting(confirmed.getLast());
      }
      heartbeat = dueHeartbeat(follower);
    }
    heartbeat.run();
    confirmed.forEach(batch -> batch.complete(Outcome.CONFIRMED));
  }

  /** A new appender serves a follower. */
  synchronized void register(FollowerAcks acks, Runnable triggerHeartbeat) {
    followers.put(acks.peerId(), new Follower(acks, triggerHeartbeat));
  }

  /** For an appender's request that is about to be sent. */
  long drawTicket() {
    return nextTicket.getAndIncrement();
  }

  /** A follower has accepted an appender's request with this ticket. */
  void onAcknowledged(FollowerAcks acks, long ticket) {
    List<Batch> confirmed;
    Runnable heartbeat;
    synchronized (this) {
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

  @GuardedBy("this")
  private boolean isAwaited(Follower follower) {
    return !waiting.isEmpty() && waiting.getLast().ticket > follower.accepted;
  }

  /** Notes an accepted request, and takes the calls that a majority has confirmed with it. */
  @GuardedBy("this")
  private List<Batch> accept(Follower follower, long ticket) {
    assert ticket < nextTicket.get() : "invariant 2 of ReadGate: a later call would count it";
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
    // The term last: it validates this node's own vote, and the members that were counted.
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
   * A follower has one heartbeat in flight for the calls that wait. A trigger is lost when it races
   * with a request that is just leaving, so it is repeated with each reply until a younger one has
   * left.
   */
  @GuardedBy("this")
  private Runnable dueHeartbeat(Follower follower) {
    boolean inFlight =
        follower.accepted < follower.triggered && follower.acks.lastTicket() >= follower.triggered;
    if (!follower.needsHeartbeats || inFlight || !isAwaited(follower)) {
      return () -> {};
    }
    follower.triggered = nextTicket.get();
    return follower.triggerHeartbeat;
  }

  /** Sends each follower a heartbeat now, at a leader. */
  private void triggerHeartbeats() {
    if (!view.leader()) {
      return;
    }
    List<Runnable> triggers;
    synchronized (this) {
      triggers = followers.values().stream().map(follower -> follower.triggerHeartbeat).toList();
    }
    triggers.forEach(Runnable::run);
  }

  /**
   * Gives up calls that have waited too long or whose term is over, and sends heartbeats for those
   * that waited at the last tick already. Call every 100 ms or so.
   */
  void tick() {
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
}
