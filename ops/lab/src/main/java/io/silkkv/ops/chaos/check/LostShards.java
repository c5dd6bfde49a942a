package io.silkkv.ops.chaos.check;

import io.silkkv.v1.GroupStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds shards of which no node has a whole copy. Their clients only see timeouts, which break no
 * promise by themselves. For one thread.
 */
public final class LostShards {
  /** A shard that is new in its group is not held until it is built and flushed. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** When each shard was first seen without a copy, by id. */
  private final Map<Long, Long> since = new TreeMap<>();

  /**
   * Takes the next look.
   *
   * @param groups of all nodes; none when a node does not answer, because it may have a copy
   */
  public List<Finding> look(List<GroupStatus> groups, long nanos) {
    Set<Long> lacking = new HashSet<>();
    groups.stream()
        .filter(GroupStatus::getFounded)
        .forEach(group -> lacking.addAll(group.getShardsList()));
    groups.forEach(group -> group.getHeldList().forEach(lacking::remove));
    since.keySet().retainAll(lacking);
    lacking.forEach(shard -> since.putIfAbsent(shard, nanos));
    return since.entrySet().stream()
        .filter(shard -> nanos - shard.getValue() >= PATIENCE.toNanos())
        .map(
            shard ->
                Finding.of(
                    "lost shards",
                    "no node has had a whole copy of shard "
                        + shard.getKey()
                        + " for "
                        + PATIENCE.toSeconds()
                        + " s, though all nodes run"))
        .toList();
  }
}
