package io.silkkv.node.serve.rpc.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.call.StreamCalls;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds a replica that reaches a group's leader when this node does not. The probe is a read index
 * call to each replica, which forwards it: so an answer proves the whole path, and no client's call
 * is risked on a guess. Thread-safe; the lock is a leaf.
 */
final class Relays {
  private static final long PROBE_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** How long a probe may take, and how long after its start its answer counts. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Relay(String nodeId, long probedNanos) {}

  private final BiConsumer<PendingCall, String> send;
  private final Runnable whenFound;
  private final LongSupplier nanoTime;

  /** When the last probes began, by group number. Each round drops outdated entries. */
  @GuardedBy("this")
  private final Map<Long, Long> probed = new HashMap<>();

  /** The first node that answered in the newest round, by group number. */
  @GuardedBy("this")
  private final Map<Long, Relay> relays = new HashMap<>();

  /**
   * @param send sends a probe to a node, or drops it
   * @param whenFound runs when a group without a relay has got one
   */
  Relays(BiConsumer<PendingCall, String> send, Runnable whenFound, LongSupplier nanoTime) {
    this.whenFound = whenFound;
    this.send = send;
    this.nanoTime = nanoTime;
  }

  /** The node through which the shard's leader has just answered; null when there is none. */
  synchronized @Nullable String of(Shard shard) {
    Relay relay = relays.get(shard.groupNumber());
    return relay != null && nanoTime.getAsLong() - relay.probedNanos() < VALID_NANOS
        ? relay.nodeId()
        : null;
  }

  /** Probes all replicas of the shard, unless that was just done. */
  void probe(Shard shard) {
    long now = nanoTime.getAsLong();
    if (!beginRound(shard.groupNumber(), now)) {
      return;
    }
    StreamCall question = StreamCalls.readIndex(shard.shardId());
    for (ReplicaRef replica : shard.replicas()) {
      Consumer<StreamReply.Builder> answered =
          reply -> {
            if (reply.hasReadIndex()) {
              boolean first = of(shard) == null;
              found(shard.groupNumber(), new Relay(replica.nodeId(), now));
              if (first) {
                whenFound.run();
              }
            }
          };
      send.accept(PendingCall.own(question, now, now + VALID_NANOS, answered), replica.nodeId());
    }
  }

  private synchronized boolean beginRound(long group, long now) {
    Long last = probed.get(group);
    if (last != null && now - last < PROBE_PERIOD_NANOS) {
      return false;
    }
    probed.values().removeIf(began -> now - began >= VALID_NANOS);
    probed.put(group, now);
    relays.keySet().retainAll(probed.keySet());
    return true;
  }

  private synchronized void found(long group, Relay relay) {
    relays.merge(
        group, relay, (known, next) -> next.probedNanos() - known.probedNanos() > 0 ? next : known);
  }
}
