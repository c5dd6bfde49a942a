package io.silkkv.router.placement;

import io.silkkv.router.Group;
import io.silkkv.router.LeaderBalance;
import io.silkkv.router.LeaderBalance.Move;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans leadership transfers: off drained nodes at once, and by {@link LeaderBalance} once the
 * cluster is stable.
 */
final class LeaderRules {
  /** Leaderships that leave nodes in one round, together: each is an election for its clients. */
  private static final int MAX_EVICTIONS_PER_ROUND = 8;

  /** For balance, one leadership moves in a round for so many nodes. */
  private static final int NODES_PER_MOVE = 8;

  private final PlanningRound round;

  private final Duration unchanged;

  LeaderRules(PlanningRound round) {
    this.round = round;

    this.unchanged = round.conditions.sameLeaders(round.map());
  }

  /**
   * Takes leaderships from nodes that are being drained, and tells whether there are any. Several
   * go at once, because the clients of each suffer until it has left. Those that were refused in
   * the last round wait a round if there are others: they must not keep them from leaving.
   */
  boolean evictFromDrained() {
    Map<Long, String> leaders = leaders();
    leaders.keySet().removeIf(this::hasLearnerCatchingUp);
    List<Move> fresh = new ArrayList<>();
    List<Move> refused = new ArrayList<>();
    Move move = nextToLeave(leaders);
    while (move != null && fresh.size() < MAX_EVICTIONS_PER_ROUND) {
      (round.conditions.refused(group(move), move.fromNode()) ? refused : fresh).add(move);
      leaders.put(move.shardId(), move.toNode());
      move = nextToLeave(leaders);
    }
    List<Move> moves = fresh.isEmpty() ? refused : fresh;
    for (Move each : moves.subList(0, Math.min(MAX_EVICTIONS_PER_ROUND, moves.size()))) {
      take(each, each.fromNode() + " is being drained");
    }
    return !moves.isEmpty();
  }

  /** To a node of the best rank that can take it. */
  private @Nullable Move nextToLeave(Map<Long, String> leaders) {
    for (LeaderRank worst : LeaderRank.values()) {
      Predicate<NodeStatistics> able =
          node -> node.ready() && !node.slow() && node.rank().compareTo(worst) <= 0;
      Move move = LeaderBalance.next(round.map(), leaders, round.nodes.reporting(able));
      if (move != null && round.nodes.drains(move.fromNode())) {
        return move;
      }
    }
    return null;
  }

  /**
   * Balances the leaderships of a stable cluster. A node that stays silent or slow counts as
   * stable.
   */
  void spread() {
    Duration calm = round.settings.leaderStableTime();
    if (unchanged.compareTo(calm) < 0
        || !round.nodes.reporting(node -> !node.ready()).isEmpty()
        || !round.nodes.silentFor(Duration.ZERO).equals(round.nodes.silentFor(calm))
        || !round.map().handovers().isEmpty()) {
      return;
    }
    Map<Long, String> leaders = leaders();
    // A slow node transfers its leaderships by itself.
    leaders.values().removeAll(round.nodes.reporting(NodeStatistics::slow));
    Set<String> able = ranked(LeaderRank.FIT, LeaderRank.COLD);
    // A node that receives a copy has a busy disk, and often a cold JVM.
    able.removeIf(node -> round.layout.copiesTo(node) > 0);
    List<Long> moved = new ArrayList<>();
    while (moved.size() < Math.max(1, able.size() / NODES_PER_MOVE)) {
      Move move = nextToSpread(leaders, able);
      if (move == null || moved.contains(move.shardId())) {
        return;
      }
      take(move, move.fromNode() + " leads more groups than " + move.toNode());
      leaders.put(move.shardId(), move.toNode());
      moved.add(move.shardId());
    }
  }

  /**
   * A cold node gets leaderships only from another cold one, as in a cluster that has just started.
   */
  private @Nullable Move nextToSpread(Map<Long, String> leaders, Set<String> able) {
    Set<String> cold = ranked(LeaderRank.COLD, LeaderRank.COLD_AND_STRAINED);
    Set<String> takers = new HashSet<>(able);
    takers.removeAll(cold);
    Move toWarm = LeaderBalance.next(round.map(), leaders, takers);
    if (toWarm != null || cold.isEmpty()) {
      return toWarm;
    }
    Map<Long, String> coldLeaders = new HashMap<>(leaders);
    coldLeaders.values().retainAll(cold);
    cold.retainAll(able);
    return LeaderBalance.next(round.map(), coldLeaders, cold);
  }

  private Set<String> ranked(LeaderRank... ranks) {
    return round.nodes.reporting(node -> List.of(ranks).contains(node.rank()));
  }

  /** Raft refuses a transfer meanwhile, whether or not the learner's node may get leaderships. */
  private boolean hasLearnerCatchingUp(long shardId) {
    return Objects.requireNonNull(round.map().byId(shardId)).learners().stream()
        .anyMatch(learner -> round.nodes.reports(learner.nodeId(), NodeStatistics::ready));
  }

  /** By the first shard of their group, which is how a leadership is named. */
  private Map<Long, String> leaders() {
    Map<Long, String> leaders = new HashMap<>();
    for (Group group : round.map().groups()) {
      GroupStatistics state = round.statistics.groups().get(group.number());
      if (state != null
          && round.map().findNode(state.leader()) != null
          && !round.shardsOf(group).isEmpty()) {
        leaders.put(round.shardsOf(group).get(0).shardId(), state.leader());
      }
    }
    return leaders;
  }

  private long group(Move move) {
    return Objects.requireNonNull(round.map().byId(move.shardId())).groupNumber();
  }

  private void take(Move move, String reason) {
    round.conditions.askToYield(group(move), move.fromNode());
    round.take(
        new Step.TransferLeadership(
            group(move), move.shardId(), move.fromNode(), move.toNode(), reason),
        round.map());
  }
}
