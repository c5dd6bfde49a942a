package io.silkkv.node.sim;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.CancelChangeRequest;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.HandOverShardRequest;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.PlacementGrpc;
import io.silkkv.v1.ReleasePlacementRequest;
import io.silkkv.v1.SetDrainingRequest;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.TransferLeadershipRequest;
import java.util.List;

/** Gives commands at any moment, and never waits for their end. Many are refused. */
final class Operator {
  private static final int MAX_SHARDS = 10;

  private final SimulatedCluster cluster;
  private final World world;
  private final List<ByteString> boundaries;

  /**
   * @param boundaries see {@link Workload#boundaries}
   */
  Operator(SimulatedCluster cluster, List<String> boundaries) {
    this.boundaries = boundaries.stream().map(ByteString::copyFromUtf8).toList();
    this.cluster = cluster;
    this.world = cluster.world;
  }

  void command() {
    ShardMap map = cluster.map();
    Shard shard = world.any(map.shards());
    Shard anyShard = world.any(map.all());
    long id = shard.shardId();
    String node = world.any(cluster.nodes).name;
    String holder = world.any(anyShard.replicas()).nodeId();
    var change = ChangeReplicasRequest.newBuilder().setShardId(anyShard.shardId());
    switch (world.random().nextInt(12)) {
      case 0, 1 -> split(map);
      case 2, 3 -> merge(map, shard);

      case 4, 5 ->
          toMeta(
              AdminGrpc.getHandOverShardMethod(),
              HandOverShardRequest.newBuilder()
                  .setShardId(id)
                  .setTargetGroup(world.any(map.groups()).number())
                  .build());
      case 6 ->
          toMeta(
              AdminGrpc.getChangeReplicasMethod(),
              change.setAddNodeId(node).setRemoveNodeId(holder).build());
      case 7 ->
          toMeta(
              AdminGrpc.getChangeReplicasMethod(),
              (anyShard.replicas().size() > ShardMap.REPLICAS
                      ? change.setRemoveNodeId(holder)
                      : change.setAddNodeId(node))
                  .build());
      case 8 ->
          toMeta(
              AdminGrpc.getCancelChangeMethod(),
              CancelChangeRequest.newBuilder().setShardId(anyShard.shardId()).build());
      case 9 -> drain(node, map.nodes().stream().noneMatch(NodeInfo::draining));
      case 10 ->
          to(
              anyShard.groupNumber(),
              AdminGrpc.getTransferLeadershipMethod(),
              TransferLeadershipRequest.newBuilder()
                  .setShardId(anyShard.shardId())
                  .setTargetNodeId(holder)
                  .build());
      default ->
          toMeta(
              PlacementGrpc.getReleasePlacementMethod(),
              ReleasePlacementRequest.getDefaultInstance());
    }
  }

  /** Splits, or merges when there are enough shards; at the workload's boundaries if it has any. */
  void reshape() {
    ShardMap map = cluster.map();
    if (!boundaries.isEmpty()) {
      toggle(map, world.any(boundaries));
    } else if (world.random().nextInt(MAX_SHARDS) < map.shards().size() - 2) {
      merge(map, world.any(map.shards()));
    } else {
      split(map);
    }
  }

  /** What a runbook asks for once the faults are over. */
  void tidyUp() {
    ShardMap map = cluster.map();
    map.nodes().stream().filter(NodeInfo::draining).forEach(node -> drain(node.nodeId(), false));
    for (Group group : map.groups()) {
      List<Shard> shards =
          group.number() == ShardMap.META_SHARD_ID
              ? List.of(map.meta())
              : map.shardsOf(group.number());
      if (group.replicas().size() < ShardMap.REPLICAS && !shards.isEmpty()) {
        toMeta(
            AdminGrpc.getChangeReplicasMethod(),
            ChangeReplicasRequest.newBuilder()
                .setShardId(shards.get(0).shardId())
                .setAddNodeId(world.any(cluster.nodes).name)
                .build());
      }
    }
  }

  private void split(ShardMap map) {
    ByteString at = ByteString.copyFromUtf8(Character.toString('b' + world.random().nextInt(24)));
    if (map.shards().size() < MAX_SHARDS) {
      split(map, at);
    }
  }

  private void split(ShardMap map, ByteString at) {
    toMeta(
        AdminGrpc.getSplitShardMethod(),
        SplitShardRequest.newBuilder().setShardId(map.find(at).shardId()).setAt(at).build());
  }

  /** Takes a boundary away, or makes it. */
  private void toggle(ShardMap map, ByteString at) {
    map.shards().stream()
        .filter(left -> at.equals(left.end()))
        .findFirst()
        .ifPresentOrElse(left -> merge(map, left), () -> split(map, at));
  }

  private void merge(ShardMap map, Shard left) {
    Shard right = left.end() == null ? left : map.find(left.end());
    toMeta(
        AdminGrpc.getMergeShardsMethod(),
        MergeShardsRequest.newBuilder()
            .setLeftShardId(left.shardId())
            .setRightShardId(right.shardId())
            .build());
  }

  private void drain(String node, boolean draining) {
    toMeta(
        AdminGrpc.getSetDrainingMethod(),
        SetDrainingRequest.newBuilder().setNodeId(node).setDraining(draining).build());
  }

  private <Q> void toMeta(MethodDescriptor<Q, ?> method, Q request) {
    to(ShardMap.META_SHARD_ID, method, request);
  }

  private <Q> void to(long group, MethodDescriptor<Q, ?> method, Q request) {
    world.note(
        "operator: " + method.getBareMethodName() + " " + request.toString().replace('\n', ' '));
    cluster
        .leaderOf(group)
        .ifPresent(leader -> cluster.call(leader, method, request, answer -> {}));
  }
}
