package io.silkkv.router;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Restores the replication factor of a recovered cluster, as nodes become available. */
public final class Regrowing {
  private Regrowing() {}

  /**
   * The map with one more replica of a whole group; the same map when none is needed or possible.
   *
   * @param able nodes that can take a replica
   * @param healthy whether all replicas of a group work
   */
  public static ShardMap next(ShardMap map, Set<String> able, Predicate<Group> healthy) {
    if (map.regrowTo() == 0) {
      return map;
    }
    int wanted = Math.min(map.regrowTo(), map.policy().replicas());
    List<Group> small =
        map.groups().stream()
            .filter(group -> group.replicas().size() - group.learners().size() < wanted)
            .toList();
    for (Group group : small) {
      if (group.changing() || PlannedChanges.isBusy(map, group) || !healthy.test(group)) {
        continue;
      }
      Shard first = map.shardsOf(group.number()).get(0);
      String target = Draining.emptiest(map, first, able);
      if (target != null) {
        return Membership.replaceInGroup(map, first, "", target);
      }
    }
    return small.isEmpty() ? map.regrown() : map;
  }
}
