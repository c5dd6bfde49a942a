package io.silkkv.node.rpc;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.member.Peers;
import io.silkkv.node.shard.MapWriter;
import io.silkkv.node.shard.Replica;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.FeatureLevels;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls that change which nodes and replicas there are. Thread-safe. */
final class MembershipCalls {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipCalls.class);

  private final MapWriter writer;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;

  MembershipCalls(MapWriter writer, ReplicaDirectory replicas, ShardMapHolder maps) {
    this.writer = writer;
    this.replicas = replicas;
    this.maps = maps;
  }

  MembershipCalls(
      MapWriter writer, ReplicaDirectory replicas, ShardMapHolder maps, Peers unusedPeers) {
    this(writer, replicas, maps);
  }

  /** What a request asks for, as a change of the map. */
  static UnaryOperator<ShardMap> of(ChangeReplicasRequest request) {
    String add = request.getAddNodeId();
    String remove = request.getRemoveNodeId();
    long shardId = request.getShardId();
    if (add.isEmpty() && remove.isEmpty()) {
      throw new IllegalArgumentException("name a node to add, a node to remove, or both");
    }
    if (remove.isEmpty()) {
      return map -> Membership.add(map, shardId, add);
    }
    return add.isEmpty()
        ? map -> Membership.remove(map, shardId, remove)
        : map -> Membership.replace(map, shardId, remove, add);
  }

  /** What a node that started asks for. */
  static UnaryOperator<ShardMap> join(NodeInfo node, int level) {
    return map -> {
      FeatureLevels.checkJoin(map, node.nodeId(), level);
      return Membership.join(map, node);
    };
  }

  /**
   * Changes the map and answers.
   *
   * @param answer makes the response from the map that holds now
   */
  <R> void change(
      UnaryOperator<ShardMap> change, StreamObserver<R> out, Function<ShardMap, R> answer) {
    var unused =
        writer
            .change(change)
            .whenComplete(
                (map, failure) -> {
                  if (failure == null) {
                    out.onNext(answer.apply(map));
                    out.onCompleted();
                  } else {
                    out.onError(KvErrors.toStatus(explain(Failures.unwrap(failure))));
                  }
                });
  }

  /** The answer to a request that makes no sense. */
  static ErrorDetail refused(IllegalArgumentException e) {
    return KvErrors.detail(Reason.INVALID_ARGUMENT, Applied.NEVER, String.valueOf(e.getMessage()));
  }

  private ErrorDetail explain(Throwable failure) {
    if (failure instanceof IllegalArgumentException wrong) {
      return refused(wrong);
    }
    if (failure instanceof MapWriter.NotHereException) {
      Replica meta = replicas.replica(ShardMap.META_SHARD_ID);
      String leader =
          meta == null
              ? ""
              : StatusReport.leaderNode(maps.map(), ShardMap.META_SHARD_ID, meta.state());
      return KvErrors.notLeader(ShardMap.META_SHARD_ID, leader.isEmpty() ? null : leader);
    }
    LOG.warn("the shard map did not change", failure);
    return KvErrors.detail(
        Reason.UNAVAILABLE,
        Applied.MAYBE,
        "the shard map may not have changed: " + failure.getMessage());
  }
}
