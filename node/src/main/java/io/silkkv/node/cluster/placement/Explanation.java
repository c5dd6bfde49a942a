package io.silkkv.node.cluster.placement;

import com.google.protobuf.ByteString;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.GroupStatistics;
import io.silkkv.router.placement.Note;
import io.silkkv.router.placement.Placement;
import io.silkkv.router.placement.PlacementSettings;
import io.silkkv.router.placement.ShardStatistics;
import io.silkkv.v1.GetFiguresResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PlacedNode;
import io.silkkv.v1.PlacedShard;
import io.silkkv.v1.PlacementNote;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.PlacementStep;
import io.silkkv.v1.ReplicaFigures;
import io.silkkv.v1.Sighting;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Makes the report of a round. */
final class Explanation {
  private final PlacementRound round;
  private final Journal journal;
  private final ShardMap map;

  Explanation(PlacementRound round, Journal journal) {
    this.round = round;
    this.journal = journal;
    this.map = round.plan().next();
  }

  PlacementReport report(boolean withShards) {
    List<PlacedShard> shards = map.shards().stream().map(this::shard).toList();
    return PlacementReport.newBuilder()
        .setShardMapVersion(map.version())
        .setPaused(map.policy().paused())
        .setWatchingMillis(Math.max(0, round.settings().window().minus(round.watched()).toMillis()))
        .addAllAlarms(round.plan().alarms())
        .addAllUnderWay(journal.underWay(map))
        .addAllPlanned(withheld())
        .addAllRecent(journal.recent())
        .addAllNotes(notes())
        .addAllNodes(map.nodes().stream().map(node -> node(node, shards)).toList())
        .addAllShards(withShards ? shards : List.of())
        .putAllSettings(round.agreement().settings().inForce())
        .build();
  }

  /** What the planner would do if it were let. Otherwise it begins each step at once. */
  private List<PlacementStep> withheld() {
    PlacementSettings now = round.settings();
    if (now.automatic() && !map.policy().paused()) {
      return List.of();
    }
    PlacementSettings automatic =
        new PlacementSettings(
            true,
            now.splitBytes(),
            now.splitLoad(),
            now.deadAfter(),
            now.window(),
            now.rest(),
            now.mergeAfter(),
            now.leaderStableTime(),
            now.groups(),
            now.maxShards());
    ShardMap resumed = map.withPolicy(map.policy().withPaused(false));
    return Placement.plan(resumed, round.statistics(), automatic, round.plan().memory())
        .steps()
        .stream()
        .map(StepMessages::of)
        .toList();
  }

  private List<PlacementNote> notes() {
    List<PlacementNote> notes = new ArrayList<>();
    round.agreement().disputes().forEach(dispute -> notes.add(note(0, dispute, true)));
    for (Note note : round.plan().notes()) {
      boolean ofShard = note.kind() == Note.Kind.TOO_LARGE || note.kind() == Note.Kind.TOO_HOT;
      notes.add(note(ofShard ? note.id() : 0, note.text(), ofShard));
    }
    return notes;
  }

  private static PlacementNote note(long shardId, String text, boolean important) {
    return PlacementNote.newBuilder()
        .setShardId(shardId)
        .setText(text)
        .setImportant(important)
        .build();
  }

  private PlacedShard shard(Shard shard) {
    long id = shard.shardId();
    GroupStatistics group = round.statistics().groups().get(shard.groupNumber());
    ShardStatistics statistics = round.statistics().shards().get(id);
    List<ReplicaFigures> replicas = round.measurements().replicas(id);
    return PlacedShard.newBuilder()
        .setShardId(id)
        .setStart(shard.start())
        .setEnd(Objects.requireNonNullElse(shard.end(), ByteString.EMPTY))
        .setGroup(shard.groupNumber())
        .addAllNodeIds(shard.replicas().stream().map(ReplicaRef::nodeId).toList())
        .setLeaderNodeId(group == null ? "" : group.leader())
        .setMeasured(statistics != null)
        .setBytes(statistics == null ? 0 : statistics.bytes())
        .setReadsPerSecond(reads(replicas))
        .setWritesPerSecond(writes(replicas))
        .setByHand(map.held(id) || map.pinned(id) || map.keepsCut(id))
        .build();
  }

  private PlacedNode node(NodeInfo node, List<PlacedShard> shards) {
    String id = node.nodeId();
    List<PlacedShard> held =
        shards.stream().filter(shard -> shard.getNodeIdsList().contains(id)).toList();
    NodeStatus status = round.statuses().getOrDefault(id, NodeStatus.getDefaultInstance());
    List<ReplicaFigures> replicas =
        round
            .measurements()
            .byNode()
            .getOrDefault(id, GetFiguresResponse.getDefaultInstance())
            .getReplicasList();
    Sighting silence = round.silences().getOrDefault(id, Sighting.getDefaultInstance());
    return PlacedNode.newBuilder()
        .setNodeId(id)
        .setZone(round.measurements().zone(node))
        .setAnswers(round.statuses().containsKey(id))
        .setSilentMillis(silence.getMillisAgo())
        .setLastHeardBy(silence.getRound() > 0 ? silence.getWitness() : "")
        .setDraining(node.draining())
        .setReplicas(held.size())
        .setBytes(held.stream().mapToLong(PlacedShard::getBytes).sum())
        .setLeads((int) held.stream().filter(shard -> shard.getLeaderNodeId().equals(id)).count())
        .setReadsPerSecond(reads(replicas))
        .setWritesPerSecond(writes(replicas))
        .setDiskFreeBytes(status.getDisk().getFreeBytes())
        .setDiskTotalBytes(status.getDisk().getTotalBytes())
        .build();
  }

  private static double reads(List<ReplicaFigures> replicas) {
    return replicas.stream().mapToDouble(ReplicaFigures::getReadsPerSecond).sum();
  }

  private static double writes(List<ReplicaFigures> replicas) {
    return replicas.stream().mapToDouble(ReplicaFigures::getWritesPerSecond).sum();
  }
}
