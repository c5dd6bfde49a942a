package io.silkkv.ops.status;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.router.KeyText;
import io.silkkv.router.LoggedKeys;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.LevelStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.util.List;
import java.util.function.Function;

/** A cluster's state as one JSON document, with every shard. */
public final class StatusJson {
  private StatusJson() {}

  /** The indented document, with the lines of {@link PlacementText#attention}. */
  public static String of(ClusterStatus status, List<String> placement) {
    return of(status, placement, KeyText::format);
  }

  /** With the bounds of shards as {@link LoggedKeys} shows them. */
  public static String concealed(ClusterStatus status) {
    return of(status, List.of(), key -> LoggedKeys.conceal(KeyText.format(key)));
  }

  private static String of(
      ClusterStatus status, List<String> placement, Function<ByteString, String> keys) {
    ShardMap map = status.map();
    JsonObject root = new JsonObject();
    root.addProperty("cluster_id", map.clusterId().toString());
    root.addProperty("shard_map_version", map.version());
    root.addProperty("feature_level", map.featureLevel());
    for (BackupAge last : BackupAge.of(status)) {
      JsonObject item = new JsonObject();
      item.addProperty("taken", last.taken().toString());
      item.addProperty("age_seconds", last.age().toSeconds());
      root.add("last_" + last.kind().replace(' ', '_'), item);
    }
    JsonArray nodes = new JsonArray();
    status.nodes().forEach((node, answer) -> nodes.add(node(node, answer)));
    root.add("nodes", nodes);
    JsonArray shards = new JsonArray();
    map.all().forEach(shard -> shards.add(shard(status, shard, keys)));
    root.add("shards", shards);
    JsonArray groups = new JsonArray();
    map.groups().forEach(group -> groups.add(group(status, group.number())));
    root.add("groups", groups);
    JsonArray notes = new JsonArray();
    placement.forEach(notes::add);
    root.add("placement_notes", notes);
    return new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create().toJson(root);
  }

  private static JsonObject node(NodeInfo node, StatusOrFailure answer) {
    JsonObject item = new JsonObject();
    item.addProperty("node", node.nodeId());
    item.addProperty("address", node.address());
    item.addProperty("http_address", node.httpAddress());
    item.addProperty("state", ClusterStatus.state(answer));
    NodeStatus status = answer.status();
    if (status != null) {
      item.addProperty("uptime_millis", status.getUptimeMillis());
      item.addProperty("version", status.getVersion());
      HealthText.addTo(item, status);
      if (status.getVolumesCount() > 0) {
        item.add("volumes", VolumeTable.json(status));
      }
    }
    return item;
  }

  private static JsonObject group(ClusterStatus status, long number) {
    JsonObject item = new JsonObject();
    item.addProperty("group", number);
    item.addProperty("leader", status.leader(number));
    item.addProperty("stalled_millis", status.stalledMillis(number));
    item.add("shards", ids(status.map().shardsOf(number).stream().map(Shard::shardId).toList()));
    JsonArray members = new JsonArray();
    status.members(number).forEach((nodeId, member) -> members.add(member(status, nodeId, member)));
    item.add("replicas", members);
    return item;
  }

  private static JsonObject member(ClusterStatus status, String nodeId, GroupStatus member) {
    JsonObject item = new JsonObject();
    item.addProperty("node", nodeId);
    item.addProperty("role", member.getRole());
    item.addProperty("term", member.getTerm());
    item.addProperty("committed_index", member.getCommittedIndex());
    item.addProperty("applied_index", member.getAppliedIndex());
    item.addProperty("flushed_index", member.getFlushedIndex());
    item.addProperty("lag", status.lag(member));
    if (member.hasApplyLagMillis()) {
      item.addProperty("lag_seconds", (double) member.getApplyLagMillis() / 1e3);
    }
    item.addProperty("leaderless_millis", member.getLeaderlessMillis());
    item.addProperty("log_start_index", member.getLogStartIndex());
    item.add("lacking_shards", ids(ClusterStatus.lacking(member)));
    return item;
  }

  private static JsonArray ids(List<Long> ids) {
    JsonArray array = new JsonArray();
    ids.forEach(array::add);
    return array;
  }

  private static JsonObject shard(
      ClusterStatus status, Shard shard, Function<ByteString, String> keys) {
    JsonObject item = new JsonObject();
    item.addProperty("shard", shard.shardId());
    item.addProperty("meta", shard.shardId() == ShardMap.META_SHARD_ID);
    item.addProperty("start", keys.apply(shard.start()));
    ByteString end = shard.end();
    item.addProperty("end", end == null ? "" : keys.apply(end));
    item.addProperty("leader", status.leader(shard.groupNumber()));
    item.addProperty("group", shard.groupNumber());
    JsonArray pending = new JsonArray();
    ShardText.operations(status.map(), shard, keys).forEach(pending::add);
    if (shard.changing()) {
      pending.add("changes replicas: " + ShardText.replicas(shard.replicas()));
    }
    item.add("pending", pending);
    JsonArray replicas = new JsonArray();
    status.replicas(shard).forEach((nodeId, each) -> replicas.add(replica(status, nodeId, each)));
    item.add("replicas", replicas);
    return item;
  }

  private static JsonObject replica(ClusterStatus status, String nodeId, ReplicaStatus replica) {
    JsonObject item = new JsonObject();
    item.addProperty("node", nodeId);
    item.addProperty("role", replica.getRole());
    item.addProperty("term", replica.getTerm());
    item.addProperty("committed_index", replica.getCommittedIndex());
    item.addProperty("applied_index", replica.getAppliedIndex());
    item.addProperty("flushed_index", replica.getFlushedIndex());
    item.addProperty("lag", status.lag(replica));
    item.addProperty("log_start_index", replica.getLogStartIndex());
    item.addProperty("sequence", replica.getSequence());
    item.addProperty("memtable_bytes", replica.getMemtableBytes());
    item.addProperty("waiting_memtables", replica.getWaitingMemtables());
    item.addProperty("sessions", replica.getSessions());
    item.addProperty("flushes", replica.getFlushes());
    item.addProperty("compactions", replica.getCompactions());
    item.addProperty("blob_files", replica.getBlobFiles());
    item.addProperty("blob_bytes", replica.getBlobBytes());
    item.addProperty("blob_garbage_bytes", replica.getBlobGarbageBytes());
    item.addProperty("replayed_entries", replica.getReplayedEntries());
    item.addProperty("installed_checkpoints", replica.getInstalledCheckpoints());
    JsonObject repair = new JsonObject();
    repair.addProperty("phase", replica.getRepair().getPhase());
    repair.addProperty("damage", replica.getRepair().getDamage());
    repair.addProperty("detail", replica.getRepair().getDetail());
    repair.addProperty("repairs", replica.getRepair().getRepairs());
    item.add("repair", repair);
    JsonArray levels = new JsonArray();
    for (LevelStatus level : replica.getLevelsList()) {
      JsonObject each = new JsonObject();
      each.addProperty("level", level.getLevel());
      each.addProperty("files", level.getFiles());
      each.addProperty("bytes", level.getBytes());
      levels.add(each);
    }
    item.add("levels", levels);
    return item;
  }
}
