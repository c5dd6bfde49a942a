package io.silkkv.ops.chaos.check;

import io.silkkv.router.Group;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Whether nodes have exactly what a map gives them. A map's ranges never overlap, so each key has
 * one owner then. Each method returns one line per difference.
 */
public record Ownership(ShardMap map) {
  /** The name of the check. */
  public static final String NAME = "ownership";

  /** Operations that have not ended. */
  public List<String> pending() {
    List<String> lines = new ArrayList<>();
    map.handovers().forEach(handover -> lines.add(handover + " is pending"));
    map.merges().forEach(merge -> lines.add(merge + " is pending"));
    for (Shard shard : map.all()) {
      if (!map.atRest(shard.shardId())) {
        lines.add(shard + " still changes: " + shard.replicas() + ", split " + shard.split());
      }
    }
    for (Group group : map.groups()) {
      if (shardIds(group).isEmpty()) {
        lines.add("group " + group.number() + " has no shard");
      }
    }
    return lines;
  }

  /** Groups and shards that a node runs and should not, or the reverse. */
  public List<String> running(String node, List<GroupStatus> groups) {
    List<String> lines = new ArrayList<>();
    Map<Long, List<Long>> carried = new TreeMap<>();
    for (GroupStatus group : groups) {
      String name = node + ": group " + group.getNumber();
      carried.put(group.getNumber(), group.getShardsList().stream().sorted().toList());
      group
          .getReleasedList()
          .forEach(shard -> lines.add(name + " has not dropped shard " + shard.getShardId()));
      if (!group.getWhole()) {
        lines.add(name + " holds only " + group.getHeldList() + " of " + group.getShardsList());
      }
    }
    if (!carried.equals(placed(node))) {
      lines.add(node + " has shards by group " + carried + ", but the map says " + placed(node));
    }
    return lines;
  }

  /** Logs and engines in a node's data directory that belong to nothing. */
  public List<String> orphans(String node, Path data) throws IOException {
    Set<Path> wanted = new HashSet<>();
    placed(node)
        .forEach((group, shards) -> {
          UUID id = ShardMap.groupId(map.clusterId(), group);
          wanted.add(data.resolve("raft/" + id));
          wanted.add(data.resolve("witness/" + id));
          wanted.add(data.resolve("shards/" + group));
          for (long shard : shards) {
            wanted.add(data.resolve("shards/" + shard));
            wanted.add(data.resolve("shards/" + shard + "/engine"));
          }
        });
    wanted.add(data.resolve("shards/backups"));
    wanted.add(data.resolve("shards/staged"));
    wanted.add(data.resolve("shards/history"));
    wanted.add(data.resolve("shards/tables"));
    List<Path> found = new ArrayList<>(list(data.resolve("raft")));
    found.addAll(list(data.resolve("witness")));
    for (Path shard : list(data.resolve("shards"))) {
      found.add(wanted.contains(shard) ? shard.resolve("engine") : shard);
    }
    return found.stream()
        .filter(path -> Files.isDirectory(path) && !wanted.contains(path))
        .map(path -> node + ": " + data.relativize(path) + " is an orphan")
        .toList();
  }

  /** Shard ids by group. */
  private Map<Long, List<Long>> placed(String node) {
    Map<Long, List<Long>> placed = new TreeMap<>();
    for (Group group : map.groups()) {
      if (group.replicaOn(node) != null) {
        placed.put(group.number(), shardIds(group));
      }
    }
    return placed;
  }

  private List<Long> shardIds(Group group) {
    return map.shardsOf(group.number()).stream().map(Shard::shardId).sorted().toList();
  }

  private static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    }
  }
}
