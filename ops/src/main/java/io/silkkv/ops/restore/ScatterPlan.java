package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.router.NodeInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Divides a backup into runs of shards, each for one set of nodes, so that all nodes get about the
 * same. There are no more runs than nodes, because each set of nodes costs a Raft group.
 */
final class ScatterPlan {
  private ScatterPlan() {}

  /** The shards from a key on, up to the next run. */
  record Run(ByteString start, Set<String> nodes) {}

  /**
   * @param nodes more than {@code replicas}
   */
  static List<Run> plan(List<Backup.Shard> shards, List<NodeInfo> nodes, int replicas) {
    long total = shards.stream().mapToLong(ScatterPlan::bytes).sum();
    Map<NodeInfo, Long> loads = new LinkedHashMap<>();
    nodes.forEach(node -> loads.put(node, 0L));
    List<Run> runs = new ArrayList<>();
    List<NodeInfo> chosen = List.of();
    long before = 0;
    for (Backup.Shard shard : shards) {
      long bytes = bytes(shard);
      // It belongs to the run in which its middle lies.
      if (runs.isEmpty() || before + bytes / 2 > total / nodes.size() * runs.size()) {
        chosen = emptiest(loads, replicas);
        runs.add(
            new Run(
                shard.start(), chosen.stream().map(NodeInfo::nodeId).collect(Collectors.toSet())));
      }
      chosen.forEach(node -> loads.merge(node, bytes, Long::sum));
      before += bytes;
    }
    return runs;
  }

  static long bytes(Backup.Shard shard) {
    return shard.files().stream().mapToLong(Backup.File::bytes).sum();
  }

  /** In as many zones as possible. */
  private static List<NodeInfo> emptiest(Map<NodeInfo, Long> loads, int count) {
    List<NodeInfo> chosen = new ArrayList<>();
    Comparator<Map.Entry<NodeInfo, Long>> order =
        Comparator.<Map.Entry<NodeInfo, Long>>comparingLong(
                node -> chosen.stream().filter(c -> c.zone().equals(node.getKey().zone())).count())
            .thenComparing(Map.Entry::getValue);
    while (chosen.size() < count) {
      chosen.add(
          loads.entrySet().stream()
              .filter(node -> !chosen.contains(node.getKey()))
              .min(order)
              .orElseThrow()
              .getKey());
    }
    return chosen;
  }
}
