package io.silkkv.router.placement;

import io.silkkv.router.Merging;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.PlannerState.Condition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Merges neighbours that have long been small and cold. The result is far below both split limits,
 * so it is not split again. Neighbours on different nodes are first moved to those of the left one.
 */
final class MergeRules {
  /** A small shard has at most this part of the split size. */
  private static final int SMALL = 8;

  /** A cold shard has at most this part of the split load. */
  private static final int COLD = 20;

  private static final int MAX_PENDING = 4;

  private final PlanningRound round;
  private final List<Pair> pairs = new ArrayList<>();

  private record Pair(Shard left, Shard right) {}

  MergeRules(PlanningRound round) {
    this.round = round;
    Shard left = null;
    for (Shard shard : round.map().shards()) {
      if (!isQuiet(shard)) {
        left = null;
      } else if (left == null
          || round.map().keepsCut(shard.shardId())
          || left.staying().size() != shard.staying().size()) {
        left = shard;
      } else {
        pairs.add(new Pair(left, shard));
        left = null;
      }
    }
  }

  private boolean isQuiet(Shard shard) {
    ShardStatistics statistics = round.layout.statisticsOf(shard);
    PlacementSettings settings = round.settings;
    return statistics != null
        && statistics.bytes() <= settings.splitBytes() / SMALL
        && statistics.load() <= settings.highLoad() / COLD
        && !round.isManual(shard)
        && round.conditions.lasted(
            Condition.Kind.QUIET, "", shard.shardId(), settings.mergeAfter());
  }

  /** The shards that are to be merged; no balance should take them apart. */
  Set<Long> due() {
    Set<Long> ids = new HashSet<>();
    for (Pair pair : pairs) {
      ids.add(pair.left().shardId());
      ids.add(pair.right().shardId());
    }
    return ids;
  }

  void plan() {
    for (Pair pair : pairs) {
      if (round.map().merges().size() >= MAX_PENDING) {
        return;
      }
      if (!isFree(pair.left()) || !isFree(pair.right())) {
        continue;
      }
      long left = pair.left().shardId();
      long right = pair.right().shardId();
      if (pair.left().wanted().equals(pair.right().wanted())) {
        String reason =
            "both have been small and cold for " + QuantityText.time(round.settings.mergeAfter());
        round.take(new Step.Merge(left, right, reason), Merging.plan(round.map(), left, right));
      } else if (PlannedChanges.canAddGroups(round.map())) {
        colocate(pair.right(), pair.left());
      }
    }
  }

  private boolean isFree(Shard shard) {
    ShardMap map = round.map();
    return map.atRest(shard.shardId()) && round.isIdle(map.groupOf(shard));
  }

  private void colocate(Shard shard, Shard neighbour) {
    for (String to : new TreeSet<>(ProjectedLayout.nodesOf(neighbour))) {
      for (String from : new TreeSet<>(ProjectedLayout.nodesOf(shard))) {
        if (shard.replicaOn(to) == null
            && neighbour.replicaOn(from) == null
            && round.nodes.keepsZones(shard, from, to)
            && round.mayBegin(from, to)
            && round.nodes.canTake(to, round.layout.of(shard).bytes())) {
          round.moveShard(shard, from, to, "it is to be merged with shard " + neighbour.shardId());
          return;
        }
      }
    }
  }
}
