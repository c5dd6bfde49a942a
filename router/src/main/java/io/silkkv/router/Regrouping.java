package io.silkkv.router;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans the handovers that bring a cluster to the wanted number of groups, about equally large. It
 * gathers the shards of surplus groups, and spreads shards to new or much smaller groups.
 *
 * <p>A shard never changes its nodes here, so each set of nodes keeps at least one group. A pinned
 * shard stays in its group. A group of pinned shards only is not counted and gets no others.
 */
public final class Regrouping {
  /** Pending handovers at most: each flushes a shard and pauses its calls. */
  static final int MAX_PENDING_HANDOVERS = 8;

  /** Of equals the newest counts as smaller, so that every round picks the same one. */
  private static final Comparator<Load> BY_SIZE =
      Comparator.comparingInt(Load::size).thenComparingLong(load -> -load.group.number());

  private final ShardMap map;
  private final Predicate<Group> healthy;

  /** The groups that take part; those in one list are on the same nodes. */
  private final List<List<Load>> placements;

  /** Target groups by shard id. */
  private final Map<Long, Long> planned = new LinkedHashMap<>();

  /** A group with the shards that it has once the pending and planned handovers are done. */
  private static final class Load {
    final Group group;
    final List<Long> shardIds = new ArrayList<>();

    Load(Group group) {
      this.group = group;
    }

    int size() {
      return shardIds.size();
    }
  }

  private Regrouping(ShardMap map, Predicate<Group> healthy) {
    this.map = map;
    this.healthy = healthy;
    Map<Long, Load> loads = new TreeMap<>();
    for (Shard shard : map.shards()) {
      Handover handover = map.handover(shard.shardId());
      long number = handover == null ? shard.groupNumber() : handover.to();
      if (!shard.changing()) {
        loads
            .computeIfAbsent(number, n -> new Load(Require.group(map, n)))
            .shardIds
            .add(shard.shardId());
      }
    }
    Map<Set<String>, List<Load>> byPeers = new LinkedHashMap<>();
    for (Load load : loads.values()) {
      if (!load.group.changing() && !load.shardIds.stream().allMatch(this::isPinned)) {
        byPeers.computeIfAbsent(load.group.wanted(), peers -> new ArrayList<>()).add(load);
      }
    }
    this.placements = List.copyOf(byPeers.values());
  }

  /**
   * The map with the next handovers; the same map when none is needed or possible now.
   *
   * @param wanted number of data groups, see {@link GroupCount}
   * @param healthy whether all replicas of a group work; no other gives or gets a shard
   */
  public static ShardMap next(ShardMap map, int wanted, Predicate<Group> healthy) {
    return new Regrouping(map, healthy).plan(wanted);
  }

  private ShardMap plan(int wanted) {
    int surplus = placements.stream().mapToInt(List::size).sum() - wanted;
    gather(surplus);
    // While replicas change, it is open how many groups there will be, and where.
    if (map.shards().stream().noneMatch(Shard::changing)) {
      Load largestDonor =
          surplus < 0 && map.groups().size() <= ShardMap.MAX_GROUPS ? largestDonor() : null;
      if (largestDonor != null) {
        return addGroup(largestDonor, -surplus);
      }
      placements.forEach(this::even);
    }
    if (planned.isEmpty()) {
      return map;
    }
    MapEditor next = new MapEditor(map);
    planned.forEach(next::handOver);
    return next.finish();
  }

  /** All groups that go are chosen first, so that no shard moves twice. */
  private void gather(int surplus) {
    Map<Load, List<Load>> heirs = new LinkedHashMap<>();
    while (heirs.size() < surplus) {
      List<Load> loads =
          placements.stream()
              .filter(each -> each.size() > 1 && each.stream().anyMatch(this::mayGo))
              .max(Comparator.comparingInt(List::size))
              .orElse(null);
      if (loads == null) {
        break;
      }
      Load smallest = loads.stream().filter(this::mayGo).min(BY_SIZE).orElseThrow();
      loads.remove(smallest);
      heirs.put(smallest, loads);
    }
    heirs.forEach((from, loads) -> {
      boolean moved = true;
      while (moved) {
        moved = moveOne(from, Collections.min(loads, BY_SIZE));
      }
    });
  }

  /** A shard that joins a pinned one for a merge must not open that group to all others. */
  private boolean isPinned(long shardId) {
    Merge merge = map.merge(shardId);
    return merge == null
        ? map.pinned(shardId)
        : map.pinned(merge.left()) || map.pinned(merge.right());
  }

  private boolean mayGo(Load load) {
    return load.shardIds.stream().noneMatch(this::isPinned);
  }

  /** The largest group that can give shards to a new one now; null when there is none. */
  private @Nullable Load largestDonor() {
    return placements.stream()
        .flatMap(List::stream)
        .filter(load -> freeSlots() > 0 && isAvailable(load) && movable(load).size() > 1)
        .max(BY_SIZE)
        .orElse(null);
  }

  private ShardMap addGroup(Load from, int missing) {
    List<Long> movable = movable(from);
    int share = Math.min(freeSlots(), Math.max(1, movable.size() / (missing + 1)));
    MapEditor next = new MapEditor(map);
    long added = next.addGroupBeside(from.group);
    movable.subList(movable.size() - share, movable.size()).forEach(id -> next.handOver(id, added));
    return next.finish();
  }

  /** A difference of two shards, or of a fifth, is not worth a handover. */
  private void even(List<Load> loads) {
    boolean moved = true;
    while (moved) {
      Load largest = Collections.max(loads, BY_SIZE);
      Load smallest = Collections.min(loads, BY_SIZE);
      moved =
          largest.size() - smallest.size() > Math.max(2, largest.size() / 5)
              // With only pinned shards left the group would not count, and another would be added.
              && movable(largest).size() > 1
              && moveOne(largest, smallest);
    }
  }

  private boolean moveOne(Load from, Load to) {
    List<Long> movable =
        freeSlots() > 0 && isAvailable(from) && isAvailable(to) ? movable(from) : List.of();
    if (movable.isEmpty()) {
      return false;
    }
    Long shardId = movable.getLast();
    from.shardIds.remove(shardId);
    to.shardIds.add(shardId);
    planned.put(shardId, to.group.number());
    return true;
  }

  private List<Long> movable(Load load) {
    return load.shardIds.stream()
        .filter(id -> !map.pinned(id) && map.atRest(id) && !planned.containsKey(id))
        .toList();
  }

  /** A drain goes first: it has to wait for a group's handovers. */
  private boolean isAvailable(Load load) {
    return healthy.test(load.group)
        && load.group.replicas().stream().noneMatch(r -> map.node(r.nodeId()).draining());
  }

  private int freeSlots() {
    return MAX_PENDING_HANDOVERS - map.handovers().size() - planned.size();
  }
}
