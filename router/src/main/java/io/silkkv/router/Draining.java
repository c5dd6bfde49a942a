package io.silkkv.router;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Empties the nodes that are being drained, one replica at a time. A shard that is stuck holds up
 * no other.
 */
public final class Draining {
  private Draining() {}

  /**
   * The map with the next step; empty when none is possible or one is under way.
   *
   * @param able nodes that can take a replica
   * @param gone nodes that have not answered for a while
   * @param canFinish whether a shard's pending change can be made now and leaves it a quorum
   */
  public static Optional<ShardMap> next(
      ShardMap map, Set<String> able, Set<String> gone, Predicate<Shard> canFinish) {
    List<Shard> left = map.all().stream().filter(shard -> source(map, shard).isPresent()).toList();
    if (left.stream().anyMatch(shard -> isMoving(map, shard) && canFinish.test(shard))) {
      return Optional.empty();
    }
    for (Shard shard : left) {
      if (shard.split() != null || shard.withdrawing()) {
        continue;
      }
      String target = emptiest(map, shard, able);
      for (ReplicaRef learner : shard.learners()) {
        if (gone.contains(learner.nodeId()) && (target != null || drains(map, learner))) {
          return Optional.of(
              target == null
                  ? Membership.remove(map, shard.shardId(), learner.nodeId())
                  : Membership.replace(map, shard.shardId(), learner.nodeId(), target));
        }
      }
      if (target == null || shard.changing()) {
        continue;
      }
      ShardMap next =
          Membership.replace(map, shard.shardId(), source(map, shard).orElseThrow(), target);
      if (canFinish.test(Objects.requireNonNull(next.byId(shard.shardId())))) {
        return Optional.of(next);
      }
    }
    return Optional.empty();
  }

  private static Optional<String> source(ShardMap map, Shard shard) {
    return shard.replicas().stream()
        .filter(r -> drains(map, r))
        .map(ReplicaRef::nodeId)
        .findFirst();
  }

  private static boolean isMoving(ShardMap map, Shard shard) {
    return shard.replicas().stream()
        .anyMatch(r -> r.role() == ReplicaRef.Role.LEAVING && drains(map, r));
  }

  private static boolean drains(ShardMap map, ReplicaRef replica) {
    return map.node(replica.nodeId()).draining();
  }

  private static @Nullable String emptiest(ShardMap map, Shard shard, Set<String> able) {
    String best = null;
    long fewest = Long.MAX_VALUE;
    for (NodeInfo node : map.nodes()) {
      if (node.draining()
          || !able.contains(node.nodeId())
          || shard.replicaOn(node.nodeId()) != null) {
        continue;
      }
      long replicas =
          map.all().stream().filter(each -> each.replicaOn(node.nodeId()) != null).count();
      if (replicas < fewest) {
        best = node.nodeId();
        fewest = replicas;
      }
    }
    return best;
  }
}
