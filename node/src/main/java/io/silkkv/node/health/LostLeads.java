package io.silkkv.node.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.ReplicaEvent;
import io.silkkv.raftsm.replica.Group;
import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Returns a lead to the node that lost it in an election, if its successor is overloaded and has
 * served under half as many calls. The successor's code is not compiled yet, and with scarce CPU
 * that takes minutes, during which it cannot carry a load that its predecessor did.
 *
 * <p>Claims travel on the Raft port, because such a successor takes seconds to read its client
 * port. Thread-safe; the lock is a leaf.
 */
public final class LostLeads {
  /** For how long after the election a node claims the lead. */
  private static final long CLAIM_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final String peerId;
  private final ReplicaDirectory replicas;
  private final LongSupplier calls;
  private final BooleanSupplier overloaded;
  private final BooleanSupplier fit;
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

  /**
   * @param calls the foreground calls that this node has had since its start
   * @param fit whether it would keep a lead
   */
  public LostLeads(
      String peerId,
      ReplicaDirectory replicas,
      LongSupplier calls,
      BooleanSupplier overloaded,
      BooleanSupplier fit,
      LongSupplier nanoTime) {
    this.peerId = peerId;
    this.replicas = replicas;
    this.calls = calls;
    this.overloaded = overloaded;
    this.fit = fit;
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
    for (long number : recent()) {
      Group group = replicas.group(number);
      if (group != null && fit.getAsBoolean()) {
        group.claimLead(calls.getAsLong());
      }
    }
  }

  /** A former leader, which has had so many calls, wants a group back. Returns at once. */
  public void claimed(long number, String claimant, long itsCalls) {
    Group group = replicas.group(number);
    if (group != null
        && overloaded.getAsBoolean()
        && calls.getAsLong() < itsCalls / 2
        && beginReturn()) {
      // After a failure the next claim tries again.
      var unused = group.grantClaim(claimant).whenComplete((done, failure) -> endReturn());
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
