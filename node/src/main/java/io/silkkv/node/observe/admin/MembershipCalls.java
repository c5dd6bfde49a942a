package io.silkkv.node.observe.admin;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.map.MapWriter;
import io.silkkv.node.cluster.map.MetaStore;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.member.StatusSnapshot;
import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.BusyException;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.JoinClusterRequest;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Reason;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls that change which nodes and replicas there are. Those that could do harm first ask who is
 * up. Thread-safe.
 */
final class MembershipCalls {
  /** For callers that wait for a step of the planner, which runs twice a second. */
  static final int BUSY_RETRY_MILLIS = 500;

  private static final int LEADER_RETRY_MILLIS = 50;
  private static final Logger LOG = LoggerFactory.getLogger(MembershipCalls.class);

  private final MapWriter writer;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final Peers peers;

  /** Keeps the log short: a refused node asks twice a second. A race costs one more line. */
  private volatile String lastRefusedJoin = "";

  MembershipCalls(MapWriter writer, ReplicaDirectory replicas, ShardMapHolder maps, Peers peers) {
    this.writer = writer;
    this.replicas = replicas;
    this.maps = maps;
    this.peers = peers;
  }

  /** Changes the map whoever is up. */
  CompletableFuture<ShardMap> change(UnaryOperator<ShardMap> change) {
    return writer.change(change);
  }

  CompletableFuture<ShardMap> changeReplicas(ChangeReplicasRequest request) {
    String add = request.getAddNodeId();
    String remove = request.getRemoveNodeId();
    long shardId = request.getShardId();
    if (add.isEmpty() && remove.isEmpty()) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException("name a node to add, a node to remove, or both"));
    }
    if (remove.isEmpty()) {
      return changeShard(shardId, map -> Membership.add(map, shardId, add));
    }
    return add.isEmpty()
        ? changeShard(shardId, map -> Membership.remove(map, shardId, remove))
        : changeShard(shardId, map -> Membership.replace(map, shardId, remove, add));
  }

  /** Changes a shard, unless the change could not finish or would cost its quorum. */
  CompletableFuture<ShardMap> changeShard(long shardId, UnaryOperator<ShardMap> change) {
    return withStatuses(
        ShardMap::nodes,
        (map, snapshot) -> {
          ShardMap next = change.apply(map);
          Shard before = Objects.requireNonNull(map.byId(shardId));
          Shard after = Objects.requireNonNull(next.byId(shardId));
          // A new hold or pin alone needs no node.
          if (!after.equals(before)
              || !next.merges().equals(map.merges())
              || !next.handovers().equals(map.handovers())) {
            check(before, after, snapshot);
          }
          return next;
        });
  }

  private static void check(Shard before, Shard after, StatusSnapshot snapshot) {

    boolean onlyWithdraws =
        before.changing()
            && after.replicas().stream().allMatch(r -> before.replicaOf(r.peerId()) != null);
    String obstacle = onlyWithdraws ? "" : snapshot.obstacle(after);
    if (!obstacle.isEmpty()) {
      GroupStatus leader = snapshot.leader(after.groupNumber());
      Reason reason =
          leader == null || !leader.getLeaderReady() ? Reason.NO_LEADER : Reason.UNAVAILABLE;
      throw KvErrors.toStatus(
          KvErrors.refused(reason, "shard " + after.shardId() + " is not changed: " + obstacle));
    }
  }

  /** Takes note of a node that started, unless it would take the place of one that runs. */
  CompletableFuture<ShardMap> join(JoinClusterRequest request) {
    String nodeId = request.getNode().getNodeId();
    return withStatuses(
            map -> map.findNode(nodeId) == null ? List.of() : List.of(map.node(nodeId)),
            (map, snapshot) -> {
              NodeInfo node = NodeInfo.fromProto(request.getNode());
              FeatureLevel.checkJoin(map, nodeId, request.getSupportedFeatureLevel());
              ShardMap next = Membership.join(map, node);
              NodeStatus there = snapshot.statuses().get(nodeId);
              // The old address may lead to the joining node itself, which is not ready until it
              // has joined.
              if (!next.equals(map)
                  && there != null
                  && (there.getReady() || !there.getPeerId().equals(node.peerId()))) {
                throw new IllegalArgumentException(
                    "node "
                        + nodeId
                        + " runs at "
                        + map.node(nodeId).address()
                        + "; stop it first, or give the node at "
                        + node.address()
                        + " another node.id and an empty data directory");
              }
              return next;
            })
        .whenComplete((map, failure) -> {
          if (failure != null && CallErrors.unwrap(failure) instanceof IllegalArgumentException e) {
            logRefusedJoin(String.valueOf(e.getMessage()));
          }
        });
  }

  private void logRefusedJoin(String why) {
    if (!why.equals(lastRefusedJoin)) {
      lastRefusedJoin = why;
      LOG.warn("a node may not join: {}", why);
    }
  }

  private CompletableFuture<ShardMap> withStatuses(
      Function<ShardMap, List<NodeInfo>> asked,
      BiFunction<ShardMap, StatusSnapshot, ShardMap> change) {
    // A new meta leader may not know all nodes yet, so the map is read first.
    return writer
        .change(UnaryOperator.identity())
        .thenCompose(map -> StatusSnapshot.take(peers, asked.apply(map)))
        .thenCompose(snapshot -> writer.change(map -> change.apply(map, snapshot)));
  }

  /**
   * Answers when a change has ended.
   *
   * @param answer makes the response from the map that holds now
   */
  <R> void answer(
      CompletableFuture<ShardMap> change, StreamObserver<R> out, Function<ShardMap, R> answer) {
    answer("the shard map", change, out, answer);
  }

  /**
   * Translates the failure of any change in the meta shard.
   *
   * @param what changes, for messages
   */
  <T, R> void answer(
      String what, CompletableFuture<T> change, StreamObserver<R> out, Function<T, R> answer) {
    var _ =
        change.whenComplete((result, failure) -> {
          if (failure == null) {
            out.onNext(answer.apply(result));
            out.onCompleted();
          } else {
            out.onError(KvErrors.toStatus(explain(what, CallErrors.unwrap(failure))));
          }
        });
  }

  private ErrorDetail explain(String what, Throwable failure) {
    if (failure instanceof BusyException busy) {
      return KvErrors.retryLater(
          Reason.INVALID_ARGUMENT, BUSY_RETRY_MILLIS, String.valueOf(busy.getMessage()));
    }
    if (failure instanceof IllegalArgumentException wrong) {
      return KvErrors.refused(Reason.INVALID_ARGUMENT, String.valueOf(wrong.getMessage()));
    }
    if (failure instanceof StatusRuntimeException) {
      return KvErrors.fromStatus(failure);
    }
    if (failure instanceof MetaStore.NotHereException) {
      Replica meta = replicas.replica(ShardMap.META_SHARD_ID);
      String leader = meta == null ? "" : StatusReport.leaderNode(maps.map(), meta.leaderPeerId());
      return KvErrors.notLeader(ShardMap.META_SHARD_ID, leader.isEmpty() ? null : leader);
    }
    if (failure instanceof ProposalException refusal
        && !refusal.maybeApplied()
        && refusal.reason() != ProposalException.Reason.TOO_LARGE) {
      return KvErrors.retryLater(
          Reason.NO_LEADER, LEADER_RETRY_MILLIS, what + " is not changed: " + refusal.getMessage());
    }
    LOG.warn("{} did not change", what, failure);
    return KvErrors.detail(
        Reason.UNAVAILABLE, Applied.MAYBE, what + " may not have changed: " + failure.getMessage());
  }
}
