package io.silkkv.node.cluster.member;

import io.silkkv.node.cluster.leader.LeaderTransfer;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.node.cluster.peer.StatusSource;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.DiskStatus;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.HealthStatus;
import io.silkkv.v1.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Leaders and voters of the groups; every node answers unless it is down. */
public final class FakePeers implements Peers {
  public final Map<Long, String> leaders = new HashMap<>();
  final Map<Long, Set<String>> voters = new HashMap<>();
  public final Set<String> down = new TreeSet<>();
  public final Set<String> silentOnce = new TreeSet<>();
  final List<String> transfers = new ArrayList<>();
  final Set<String> hinted = new TreeSet<>();
  final Set<String> slow = new TreeSet<>();
  final Set<String> overloaded = new TreeSet<>();
  public final Set<String> full = new TreeSet<>();

  /** Nodes that have just started. */
  public final Set<String> cold = new TreeSet<>();

  /** Nodes whose replicas lack a shard. */
  final Set<String> lacking = new TreeSet<>();

  boolean founded;
  int statusCalls;
  long haltedAt;
  long mapVersion;

  /** Shards whose leader does not let go. */
  final Set<Long> stuck = new TreeSet<>();

  /** When not null, hand-overs end with it and not at once. */
  @Nullable CompletableFuture<Void> slowHandOver;

  @Override
  public CompletableFuture<Optional<NodeStatus>> status(NodeInfo node) {
    statusCalls++;
    if (down.contains(node.nodeId()) || silentOnce.remove(node.nodeId())) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    NodeStatus.Builder status =
        NodeStatus.newBuilder()
            .setNodeId(node.nodeId())
            .setReady(true)
            .setOverloaded(overloaded.contains(node.nodeId()))
            .setUptimeMillis(cold.contains(node.nodeId()) ? 5_000 : 3_600_000)
            .setShardMapVersion(mapVersion)
            .setPeerId(node.peerId())
            .setSupportedFeatureLevel(FeatureLevel.CURRENT)
            .setHealth(
                HealthStatus.newBuilder().setSlow(slow.contains(node.nodeId()) ? "disk" : ""))
            .setDisk(DiskStatus.newBuilder().setFull(full.contains(node.nodeId())));
    leaders.forEach((group, leader) ->
        status.addGroups(
            GroupStatus.newBuilder()
                .setNumber(group)
                .setFounded(founded)
                .addAllHeld(lacking.contains(node.nodeId()) ? List.of() : List.of(group))
                .setWhole(!lacking.contains(node.nodeId()))
                .setRole(leader.equals(node.nodeId()) ? "LEADER" : "FOLLOWER")
                .setLeaderNodeId(leader)
                .setLeaderReady(true)
                .setHaltedAtMapVersion(haltedAt)
                .addAllVoters(voters.get(group))
                .setVotersSettled(true)));
    return CompletableFuture.completedFuture(Optional.of(status.build()));
  }

  @Override
  public CompletableFuture<Boolean> transferLeadership(
      NodeInfo from, long shardId, String toNodeId) {
    transfers.add(shardId + " " + leaders.get(shardId) + ">" + toNodeId);
    if (stuck.contains(shardId)) {
      return CompletableFuture.completedFuture(false);
    }
    if (slowHandOver != null) {
      return slowHandOver.thenApply(done -> leaders.put(shardId, toNodeId) != null);
    }
    leaders.put(shardId, toNodeId);
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public void hint(NodeInfo node) {
    hinted.add(node.nodeId());
  }

  @Override
  public CompletableFuture<Boolean> join(NodeInfo asked, NodeInfo joining) {
    return CompletableFuture.completedFuture(false);
  }

  /** What the leaders of groups do. */
  public void follow(ShardMap map) {
    mapVersion = map.version();
    for (Group group : map.groups()) {
      voters.put(group.number(), group.wanted());
      ReplicaRef leading = group.replicaOn(leaders.get(group.number()));
      if (leading == null || leading.role() == ReplicaRef.Role.LEAVING) {
        leaders.put(group.number(), group.staying().get(0).nodeId());
      }
    }
  }

  public static LeaderTransfer successors(ShardMapHolder maps, StatusSource peers) {
    return new LeaderTransfer(maps, peers, new ControlLoop(Platform.system(System::nanoTime)));
  }
}
