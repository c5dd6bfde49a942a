package io.silkkv.node.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.ReplicaEvent;
import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Returns a lead to the node that lost it in an election, if its successor is overloaded and has
 * served few calls. The successor's code is not compiled yet, and with scarce CPU that takes
 * minutes, during which it cannot carry a load that its predecessor did.
 *
 * <p>Claims travel on the Raft port, because such a successor takes seconds to read its client
 * port. Thread-safe; the lock is a leaf.
 */
public final class LostLeads {
  private static final long CLAIM_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Several times the calls after which HotSpot optimizes a method. */
  private static final long WARM_CALLS = 100_000;

  /** What the rules need of their node. No method may wait. */
  public interface Node {
    /** Foreground calls since its start. */
    long calls();

    boolean isOverloaded();

    /** Whether it would keep a lead. */
    boolean isFit();

    /** Sends a claim to the group's leader, whose {@link LostLeads#claimed} gets it. */
    void claim(long group, long calls);

    /** Fails unless it leads the group, and the peer can take over. */
    CompletableFuture<Void> transfer(long group, String peerId);
  }

  private final String peerId;
  private final Node node;
  private final LongSupplier nanoTime;

  /** The groups that this node leads, and has not begun to give away. */
  @GuardedBy("this")
  private final Set<Long> led = new HashSet<>();

  /** When each group elected another leader. */
  @GuardedBy("this")
  private final Map<Long, Long> lost = new HashMap<>();

  /** One lead is returned at a time, because that may be relief enough. */
  @GuardedBy("this")
  private boolean returning;

  public LostLeads(String peerId, Node node, LongSupplier nanoTime) {
    this.peerId = peerId;
    this.node = node;
    this.nanoTime = nanoTime;
  }

  /** Takes every event of this node's replicas. Returns at once. */
  public synchronized void note(ReplicaEvent event) {
    long group = event.shardId();
    switch (event.kind()) {
      case TRANSFER_STARTED, ABDICATED -> led.remove(group);
      case LEADER_CHANGED -> {
        if (peerId.equals(event.details().get("leader"))) {
          led.add(group);
          lost.remove(group);
        } else if (led.remove(group) && group != ShardMap.META_SHARD_ID) {
          lost.put(group, nanoTime.getAsLong());
        }
      }
      default -> {}
    }
  }

  /** Whether a step has anything to do. */
  public boolean isDue() {
    return !recent().isEmpty();
  }

  private synchronized List<Long> recent() {
    long now = nanoTime.getAsLong();
    lost.values().removeIf(at -> now - at > CLAIM_NANOS);
    return List.copyOf(lost.keySet());
  }

  /** Claims the leads that this node has lost lately. */
  public void step() {
    if (node.isFit()) {
      recent().forEach(group -> node.claim(group, node.calls()));
    }
  }

  /** A former leader, which has had so many calls, wants a group back. Returns at once. */
  public void claimed(long group, String claimant, long calls) {
    if (node.isOverloaded() && node.calls() < Math.min(WARM_CALLS, calls / 2) && beginReturn()) {
      // After a failure the next claim tries again.
      var unused = node.transfer(group, claimant).whenComplete((done, failure) -> endReturn());
    }
  }

  private synchronized boolean beginReturn() {
    boolean free = !returning;
    returning = true;
    return free;
  }

  private synchronized void endReturn() {
    returning = false;
  }
}
