package io.silkkv.router;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Empties the nodes that are being drained, one replica of a whole group at a time. A group that is
 * stuck holds up no other. A replica beyond the replication factor is removed without a
 * replacement.
 */
public final class Draining {
  private Draining() {}

  /** Chooses where a replica goes. */
  @FunctionalInterface
  public interface Targets {
    /** A node without a replica of a shard's group, to replace one; null when there is none. */
    @Nullable String replacing(Shard shard, String nodeId);
  }

  /**
   * The map with the next step; empty when none is possible or one is under way.
   *
   * @param gone nodes that have not answered for a while
   * @param canFinish whether the pending change of a shard's group can be made now and leaves it a
   *     quorum
   */
  public static Optional<ShardMap> next(
      ShardMap map, Targets targets, Set<String> gone, Predicate<Shard> canFinish) {
    // The first shard of a group stands for all of them.
    List<Shard> left =
        map.groups().stream()
            .filter(group -> source(map, group).isPresent() && !PlannedChanges.isBusy(map, group))
            .map(group -> map.shardsOf(group.number()).get(0))
            .toList();
    if (left.stream().anyMatch(shard -> isMoving(map, shard) && canFinish.test(shard))) {
      return Optional.empty();
    }
    for (Shard shard : left) {
      if (shard.withdrawing()) {
        continue;
      }
      String source = source(map, shard).orElseThrow();
      String target = targets.replacing(shard, source);
      for (ReplicaRef learner : shard.learners()) {
        if (gone.contains(learner.nodeId()) && (target != null || drains(map, learner))) {
          return Optional.of(
              target == null
                  ? Membership.remove(map, shard.shardId(), learner.nodeId())
                  : Membership.replace(map, shard.shardId(), learner.nodeId(), target));
        }
      }
      String successor = isSurplus(map, shard) ? "" : target;
      if (successor == null || shard.changing()) {
        continue;
      }
      ShardMap next = Membership.replaceInGroup(map, shard, source, successor);
      if (canFinish.test(Objects.requireNonNull(next.byId(shard.shardId())))) {
        return Optional.of(next);
      }
    }
    return Optional.empty();
  }

  /** An operator's choice of more replicas holds for as long as there are nodes for them. */
  private static boolean isSurplus(ShardMap map, Shard shard) {
    boolean held =
        map.shardsOf(shard.groupNumber()).stream().anyMatch(each -> map.held(each.shardId()));
    boolean spareNode =
        map.nodes().stream()
            .anyMatch(node -> !node.draining() && shard.replicaOn(node.nodeId()) == null);
    return shard.replicas().size() > map.policy().replicas() && !(held && spareNode);
  }

  private static Optional<String> source(ShardMap map, Replicated of) {
    return of.replicas().stream().filter(r -> drains(map, r)).map(ReplicaRef::nodeId).findFirst();
  }

  private static boolean isMoving(ShardMap map, Shard shard) {
    return shard.replicas().stream()
        .anyMatch(r -> r.role() == ReplicaRef.Role.LEAVING && drains(map, r));
  }

  private static boolean drains(ShardMap map, ReplicaRef replica) {
    return map.node(replica.nodeId()).draining();
  }

  static @Nullable String emptiest(ShardMap map, Shard shard, Set<String> able) {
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
