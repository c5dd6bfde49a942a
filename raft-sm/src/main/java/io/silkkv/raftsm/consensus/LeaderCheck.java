package io.silkkv.raftsm.consensus;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Confirms leadership for reads: asks peers whether they are still in the terms in which this node
 * leads. One per node: a message carries the questions of all groups whose reads wait, and each
 * peer has one message in flight.
 *
 * <p>A voter enters a term before it votes in it. So its "yes" proves as much as an accepted
 * heartbeat, but needs neither its log nor a lock.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
public final class LeaderCheck {
  /** Whether the peer's member of a group is in this term. */
  public record Question(UUID group, long term) {}

  /** The way to the peers. */
  public interface Transport {
    /**
     * Never blocks, and is called again for a peer only after its answer.
     *
     * @return the positions of the questions that the peer affirms; none if it cannot be asked.
     *     Never fails
     */
    CompletableFuture<BitSet> ask(String peerId, List<Question> questions);
  }

  /** A question of a group, which is younger than all reads with this ticket or a lower one. */
  record Asked(PendingReads group, Question question, long ticket) {}

  private record Turn(String peerId, Set<PendingReads> groups) {}

  /** How long the quickest followers have for their answer before the others are asked too. */
  private static final Duration HEDGE_DELAY = Duration.ofMillis(1);

  private final Transport transport;
  private final ScheduledExecutorService timer;

  /** The groups that have a question, by peer. Sorted, so that a simulation repeats itself. */
  @GuardedBy("this")
  private final Map<String, Set<PendingReads>> wanted = new TreeMap<>();

  /** The peers whose answer is awaited. */
  @GuardedBy("this")
  private final Set<String> busy = new LinkedHashSet<>();

  /**
   * @param timer must not wait for the disk
   */
  public LeaderCheck(Transport transport, ScheduledExecutorService timer) {
    this.transport = transport;
    this.timer = timer;
  }

  /** Whether clients wait for these questions. Nodes read the meta group even when idle. */
  public static boolean areOfClients(List<Question> questions) {
    return questions.size() > 1
        || questions.getFirst().group().getLeastSignificantBits() != ShardMap.META_SHARD_ID;
  }

  void afterHedgeDelay(Runnable task) {
    try {
      var _ = timer.schedule(task, HEDGE_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopping) {
      task.run();
    }
  }

  /** The next message to each of these peers is to have a question of this group. */
  synchronized void want(List<String> peerIds, PendingReads group) {
    for (String peerId : peerIds) {
      wanted.computeIfAbsent(peerId, id -> new LinkedHashSet<>()).add(group);
    }
  }

  /** Sends what is wanted of the peers that have no message in flight. */
  void ask() {
    for (Turn turn = nextTurn(); turn != null; turn = nextTurn()) {
      String peerId = turn.peerId();
      List<Asked> asked = new ArrayList<>(turn.groups().size());
      List<Question> questions = new ArrayList<>(turn.groups().size());
      for (PendingReads group : turn.groups()) {
        Asked next = group.questionFor(peerId);
        if (next != null) {
          asked.add(next);
          questions.add(next.question());
        }
      }
      CompletableFuture<BitSet> answer =
          asked.isEmpty()
              ? CompletableFuture.completedFuture(new BitSet(0))
              : transport.ask(peerId, questions);
      if (answer.isDone()) {
        answered(peerId, asked, answer.join());
      } else {
        var _ =
            answer.thenAccept(affirmed -> {
              answered(peerId, asked, affirmed);
              ask();
            });
      }
    }
  }

  private synchronized @Nullable Turn nextTurn() {
    for (Map.Entry<String, Set<PendingReads>> next : wanted.entrySet()) {
      if (busy.add(next.getKey())) {
        Turn turn = new Turn(next.getKey(), next.getValue());
        wanted.remove(turn.peerId());
        return turn;
      }
    }
    return null;
  }

  private void answered(String peerId, List<Asked> asked, BitSet affirmed) {
    synchronized (this) {
      busy.remove(peerId);
    }
    for (int i = 0; i < asked.size(); i++) {
      asked.get(i).group().onAnswer(peerId, asked.get(i), affirmed.get(i));
    }
  }
}
