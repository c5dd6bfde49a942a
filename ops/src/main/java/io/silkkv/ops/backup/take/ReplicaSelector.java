package io.silkkv.ops.backup.take;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Chooses the replica that a shard is copied from. Replicas have different files, so another choice
 * means a full copy. It is the node that gave the last backup these keys. Without one it depends on
 * the shard map alone, so an interrupted first backup resumes too. Thread-safe.
 */
final class ReplicaSelector {
  /** How often a replica may be late before the next one is tried. */
  private static final int STRIKES = 3;

  private record Source(long shardId, String nodeId) {}

  /** Node ids by first key. Never changed. */
  private final NavigableMap<ByteString, String> before = new TreeMap<>(KeyOrder::compare);

  private final Map<Source, Integer> strikes = new ConcurrentHashMap<>();

  ReplicaSelector(List<Backup.Shard> lastBackup) {
    lastBackup.forEach(shard -> before.put(shard.start(), shard.nodeId()));
  }

  /** For a cut that copies nothing: a leader is at its mark without a wait. */
  ReplicaSelector(ClusterMap cluster) {
    cluster
        .shards()
        .shards()
        .forEach(shard ->
            before.put(shard.start(), cluster.leaders().getOrDefault(shard.shardId(), "")));
  }

  String nodeOf(Shard shard) {
    List<String> nodes =
        shard.replicas().stream()
            .map(ReplicaRef::nodeId)
            .sorted()
            .collect(Collectors.toCollection(ArrayList::new));
    Collections.rotate(nodes, (int) (shard.shardId() % nodes.size()));
    Map.Entry<ByteString, String> last = before.floorEntry(shard.start());
    return Collections.min(
        shard.replicas().stream()
            .filter(replica -> replica.role() != ReplicaRef.Role.LEARNER)
            .map(ReplicaRef::nodeId)
            .toList(),
        Comparator.comparing((String node) ->
                strikes.getOrDefault(new Source(shard.shardId(), node), 0) / STRIKES)
            .thenComparing(node -> last == null || !node.equals(last.getValue()))
            .thenComparing(nodes::indexOf));
  }

  void blame(long shardId, String nodeId, CutFailedException.Kind why) {
    int weight =
        switch (why) {
          case CHANGED -> 0;
          case SLOW -> 1;
          case FAILED, DAMAGED -> STRIKES;
        };
    strikes.merge(new Source(shardId, nodeId), weight, Integer::sum);
  }
}
