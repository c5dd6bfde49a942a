package io.silkkv.node.api;

import io.silkkv.node.rpc.DataPlane;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.KvErrors;
import io.silkkv.router.ReplicaRef;
import io.silkkv.v1.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The transfers that an operator or the coordinator asks this node for. Thread-safe. */
final class LeaderTransfers {
  /** A second in all: a new leader may not have heard from the target of a transfer yet. */
  private static final int TARGET_LOOKS = 10;

  private static final Duration LOOK_PAUSE = Duration.ofMillis(100);

  /** Short, because the reason may be a slow leader. */
  private static final Duration WARMING = Duration.ofMillis(300);

  private final DataPlane data;
  private final Executor nextLook;

  LeaderTransfers(DataPlane data, ControlLoop loop) {
    this.data = data;
    this.nextLook = task -> loop.after(LOOK_PAUSE, task);
  }

  /** Makes the target lead the group of a replica that leads here. */
  CompletableFuture<Void> transfer(Replica replica, ReplicaRef target) {
    return data.warm(replica.group().number(), target.peerId(), WARMING)
        .thenCompose(warm -> transfer(replica, target, TARGET_LOOKS));
  }

  /** Only to a voter that answers: Raft refuses writes for as long as it waits for the target. */
  private CompletableFuture<Void> transfer(Replica replica, ReplicaRef target, int looks) {
    if (replica.group().successors().contains(target.peerId())) {
      return replica.group().transferLeadership(target.peerId());
    }
    if (looks > 0) {
      return CompletableFuture.completedFuture(looks - 1)
          .thenComposeAsync(left -> transfer(replica, target, left), nextLook);
    }
    String why =
        "node "
            + target.nodeId()
            + " cannot lead shard "
            + replica.shardId()
            + ": it does not answer or has no vote yet";
    return CompletableFuture.failedFuture(
        KvErrors.toStatus(KvErrors.refused(Reason.UNAVAILABLE, why)));
  }
}
