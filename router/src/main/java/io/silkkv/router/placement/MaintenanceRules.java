package io.silkkv.router.placement;

import io.silkkv.router.Draining;
import io.silkkv.router.Group;
import io.silkkv.router.GroupCount;
import io.silkkv.router.Handover;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Plural;
import io.silkkv.router.Regrouping;
import io.silkkv.router.Regrowing;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules that run whether or not placement is automatic: {@link Draining}, {@link Regrowing} and
 * {@link Regrouping}. It reports their changes as steps.
 */
final class MaintenanceRules {
  private MaintenanceRules() {}

  /** One step of a drain, or else of the growth after a recovery. */
  static void drain(PlanningRound round) {
    ShardMap map = round.map();

    ShardMap next =
        Draining.next(
                map,
                (shard, from) -> target(round, shard, from),
                round.nodes.silentFor(TargetNodes.GONE),
                round::canFinish)
            .orElseGet(() ->
                Regrowing.next(map, round.nodes.reporting(node -> !node.full()), round::isHealthy));
    for (Group before : map.groups()) {
      Group after = Objects.requireNonNull(next.group(before.number()));
      if (!after.replicas().equals(before.replicas())) {
        report(round, before, after, next);
      }
    }
    round.take(List.of(), next);
  }

  /** An operator has asked for it, so it is tried even where disk space is scarce. */
  private static @Nullable String target(PlanningRound round, Shard shard, String from) {
    long bytes = round.layout.of(round.map().groupOf(shard)).bytes();
    List<String> roomy = round.nodes.candidates(shard, bytes);
    return round.nodes.best(roomy.isEmpty() ? round.nodes.open(shard) : roomy, shard, from).stream()
        .findFirst()
        .orElse(null);
  }

  private static void report(PlanningRound round, Group before, Group after, ShardMap next) {
    String from = "";
    String to = "";
    boolean leavesNow = false;
    for (ReplicaRef replica : after.replicas()) {
      boolean changed = !before.replicas().contains(replica);
      if (replica.role() == ReplicaRef.Role.LEAVING) {
        from = replica.nodeId();
        leavesNow = changed && !replica.withdrawn();
      } else if (changed && replica.withdrawn()) {
        round.take(
            new Step.Withdraw(
                before.number(), replica.nodeId(), round.nodes.describeSilence(replica.nodeId())),
            next);
      } else if (changed) {
        to = replica.nodeId();
      }
    }
    if (!to.isEmpty() || leavesNow) {
      String reason =
          round.isDraining(before)
              ? (from.isEmpty() ? "one of its nodes" : from) + " is being drained"
              : "the cluster was recovered with fewer replicas";
      round.movedGroup(before, from, to, reason, next);
    }
  }

  static void regroup(PlanningRound round) {
    ShardMap map = round.map();
    // Only nodes with data count: another group would not bring any to the others.
    List<NodeInfo> holders =
        map.groups().stream()
            .filter(group -> group.number() != ShardMap.META_SHARD_ID)
            .flatMap(group -> group.staying().stream())
            .map(replica -> map.node(replica.nodeId()))
            .distinct()
            .toList();
    int wanted =
        GroupCount.wanted(
            round.settings.groups(), holders, node -> round.conditions.processors(node.nodeId()));
    noteTooFewShards(round, wanted);
    ShardMap next = Regrouping.next(map, wanted, round::isHealthy);
    round.take(
        next.handovers().stream()
            .filter(handover -> !map.handovers().contains(handover))
            .map(handover -> step(map, handover, wanted))
            .toList(),
        next);
  }

  /** A group needs a shard, so a busy cluster that never splits by load leaves CPUs unused. */
  private static void noteTooFewShards(PlanningRound round, int wantedGroups) {
    List<Shard> shards = round.map().shards();

    if (shards.size() >= wantedGroups || round.settings.splitLoad() > 0) {
      return;
    }
    for (Shard shard : shards) {
      ShardStatistics statistics = round.layout.statisticsOf(shard);
      if (statistics != null && statistics.load() > round.settings.highLoad()) {
        round.note(
            Note.Kind.TOO_HOT,
            shard.shardId(),
            String.format(
                Locale.ROOT,
                "shard %d limits the cluster: the nodes could run %d Raft groups, but there are"
                    + " shards for only %d; set placement.split-load above 0, or run 'silkkv shard"
                    + " split'",
                shard.shardId(),
                wantedGroups,
                shards.size()));
        return;
      }
    }
  }

  private static Step step(ShardMap map, Handover handover, int wanted) {
    String reason;
    if (map.group(handover.to()) == null) {
      reason = "the cluster should have " + Plural.of(wanted, "data group");
    } else if (map.shardsOf(handover.to()).size() < map.shardsOf(handover.from()).size()) {
      reason = "that group has fewer shards";
    } else {
      reason = "the same nodes need not have both groups";
    }
    return new Step.HandOver(handover.shardId(), handover.from(), handover.to(), reason);
  }
}
