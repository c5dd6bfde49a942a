package io.silkkv.ops.bench.availability;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.v1.ReplicaStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * What all steps work with. For one thread.
 *
 * @param settings of every node that is started
 */
record Stage(
    LocalCluster cluster,
    List<String> settings,
    AdminClient admin,
    WriteLoad load,
    LongSupplier nanoClock) {
  /** The shard that gets the load. */
  static final long SHARD = 2;

  private static final Duration READY_LIMIT = Duration.ofMinutes(3);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);
  private static final long LOOK_MILLIS = 20;
  private static final int LOOKS = 1_500;

  long now() {
    return nanoClock.getAsLong();
  }

  void pause(double seconds) throws InterruptedException {
    // Nobody counts it down: this is a pause that an interrupt ends.
    boolean unused = new CountDownLatch(1).await((long) (seconds * 1e9), TimeUnit.NANOSECONDS);
  }

  /** The node that leads the shard; waits for one. */
  String leader() throws InterruptedException {
    for (int look = 0; look < LOOKS; look++) {
      Optional<String> leader = admin.leader(SHARD);
      if (leader.isPresent() && cluster.node(leader.get()).isAlive()) {
        return leader.get();
      }
      pause(LOOK_MILLIS / 1e3);
    }
    throw new OpsException(ExitCode.UNAVAILABLE, "nobody leads shard " + SHARD);
  }

  /** A node that does not lead. */
  String follower() throws InterruptedException {
    return after(leader());
  }

  /** The node after another one. */
  String after(String node) {
    List<String> nodes = cluster.spec().nodeIds();
    return nodes.get((nodes.indexOf(node) + 1) % nodes.size());
  }

  String address(String node) {
    return cluster.spec().address(node);
  }

  /** A node's replica of the shard; nothing while the node does not answer. */
  Optional<ReplicaStatus> replica(String node) {
    try {
      return admin.status(address(node)).getReplicasList().stream()
          .filter(replica -> replica.getShardId() == SHARD)
          .findFirst();
    } catch (StatusRuntimeException e) {
      // It starts, or is busy: the next look may find it.
      return Optional.empty();
    }
  }

  /** The same; waits until the node answers. */
  ReplicaStatus awaitReplica(String node) throws InterruptedException {
    for (int look = 0; look < LOOKS; look++) {
      Optional<ReplicaStatus> replica = replica(node);
      if (replica.isPresent()) {
        return replica.get();
      }
      pause(LOOK_MILLIS / 1e3);
    }
    throw new OpsException(ExitCode.UNAVAILABLE, node + " does not tell its state");
  }

  /** A clean stop. */
  void stop(String node) throws InterruptedException {
    cluster.node(node).requestStop();
    if (!cluster.node(node).awaitExit(STOP_LIMIT)) {
      throw new OpsException(
          ExitCode.FAULT, node + " did not stop within " + STOP_LIMIT.toSeconds() + " s");
    }
  }

  /** Starts a node and waits until it is ready: it has caught up. */
  void start(String node) throws IOException, InterruptedException {
    cluster.restart(node, settings, READY_LIMIT);
  }
}
