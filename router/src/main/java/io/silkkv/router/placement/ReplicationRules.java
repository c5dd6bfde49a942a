package io.silkkv.router.placement;

import io.silkkv.router.Group;
import io.silkkv.router.Membership;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.Plural;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.PlannerState.Condition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Gives each group, the meta group too, the right number of live replicas in the right zones. All
 * steps change whole groups. Groups on a drained node are left to the drain.
 */
final class ReplicationRules {
  /** Copies to one node at a time. One more than for balance, so that no repair waits for that. */
  private static final int COPIES_PER_NODE = 2;

  private final PlanningRound round;
  private final TargetNodes nodes;
  private final int factor;

  ReplicationRules(PlanningRound round) {
    this.round = round;
    this.nodes = round.nodes;
    this.factor = round.map().policy().replicas();
  }

  /** Withdraws stuck moves, replaces what is dead and adds what is missing. */
  void restore() {
    List<Group> groups =
        round.map().groups().stream()
            .filter(group -> !round.shardsOf(group).isEmpty())
            .sorted(Comparator.comparingLong(this::working))
            .toList();
    for (Group group : groups) {
      Map<String, String> dead = dead(group);
      if (!round.statistics.groups().containsKey(group.number())) {
        if (!dead.isEmpty()) {
          note(group, "has no leader; bring its nodes back (or silkkv recover)");
        }
      } else if (group.changing()) {
        withdrawIfStuck(group);
      } else if (!dead.isEmpty()) {
        Map.Entry<String, String> first = dead.entrySet().iterator().next();
        replace(group, first.getKey(), first.getValue());
      } else if (group.replicas().size() < factor && !round.isDraining(group)) {
        grow(group);
      }
    }
  }

  private long working(Group group) {
    return group.replicas().stream().filter(r -> round.works(group.number(), r.nodeId())).count();
  }

  /** The nodes whose replicas are given up, each with the reason. */
  private Map<String, String> dead(Group group) {
    Duration timeout = round.settings.deadAfter();
    Map<String, String> dead = new TreeMap<>();
    for (ReplicaRef replica : group.replicas()) {
      String nodeId = replica.nodeId();
      if (nodes.isSilentFor(nodeId, timeout)) {
        dead.put(nodeId, nodes.describeSilence(nodeId));
      } else if (replica.role() == ReplicaRef.Role.VOTER
          && nodes.answers(nodeId)
          && round.statistics.groups().containsKey(group.number())
          && !round.works(group.number(), nodeId)
          && round.conditions.lasted(Condition.Kind.BROKEN, nodeId, group.number(), timeout)) {
        dead.put(
            nodeId,
            "the replica on " + nodeId + " has not worked for " + QuantityText.time(timeout));
      }
    }
    return dead;
  }

  private void withdrawIfStuck(Group group) {
    ShardMap map = round.map();
    if (group.withdrawing() || round.isDraining(group) || PlannedChanges.isBusy(map, group)) {
      return;
    }
    boolean held = isHeld(group);
    Duration timeout = held ? round.settings.deadAfter() : round.settings.window();
    long shardId = round.shardsOf(group).get(0).shardId();
    for (ReplicaRef learner : group.learners()) {
      String nodeId = learner.nodeId();
      boolean silent = nodes.isSilentFor(nodeId, timeout);
      if (!silent && (held || !nodes.reports(nodeId, NodeStatistics::full))) {
        continue;
      }
      String reason = silent ? nodes.describeSilence(nodeId) : "the disk of " + nodeId + " is full";
      if (held && group.staying().size() == group.replicas().size()) {
        // A held group does not grow by itself, so a withdrawal would cost it a copy for good.
        target(group, nodeId)
            .ifPresent(to ->
                round.movedGroup(
                    group, nodeId, to, reason, Membership.replace(map, shardId, nodeId, to)));
      } else {
        round.take(
            new Step.Withdraw(group.number(), nodeId, reason),
            Membership.remove(map, shardId, nodeId));
      }
      return;
    }
  }

  private void replace(Group group, String from, String reason) {
    if (2 * working(group) <= group.replicas().size()) {
      note(group, "has too few working replicas to replace one: " + reason);
    } else if (group.replicas().size() > factor && !hasHeld(group)) {
      round.moveGroup(group, from, "", reason);
    } else if (nodes.candidates(group, bytes(group)).isEmpty()) {
      note(group, "lacks a replica: " + reason + ", and no other node can take it; add a node");
    } else {
      target(group, from).ifPresent(to -> round.moveGroup(group, from, to, reason));
    }
  }

  private void grow(Group group) {
    int size = group.replicas().size();
    String has = "has " + Plural.of(size, "replica") + " of " + factor;
    int possible = Math.min(factor, size + nodes.candidates(group, bytes(group)).size());
    // An even number survives no more failures than one less, and has one more node to fail.
    int sensible = possible < factor && possible % 2 == 0 ? possible - 1 : possible;
    if (isHeld(group)) {
      note(group, has + ", as placed by hand (silkkv placement release)");
    } else if (sensible <= size) {
      note(group, has + ", and grows when more nodes with free space have joined");
    } else if (working(group) == size) {
      target(group, "").ifPresent(to -> round.moveGroup(group, "", to, "it " + has));
    }
  }

  /** Removes surplus replicas, and moves replicas apart that share a zone. */
  void arrange() {
    // While zones are being given, it is open where the other nodes are.
    Set<String> unzoned = nodes.reporting(node -> node.zone().isEmpty());
    boolean zoned = unzoned.stream().allMatch(nodes::drains);
    for (Group group : round.map().groups()) {
      if (round.shardsOf(group).isEmpty() || !round.isIdle(group)) {
        continue;
      }
      String conflicting = worstZoneConflict(group);
      int size = group.replicas().size();
      if (size > factor && round.map().regrowTo() == 0 && !hasHeld(group)) {
        round.moveGroup(
            group, conflicting, "", "it has " + Plural.of(size, "replica") + " of " + factor);
      } else if (zoned && nodes.neighbours(group, conflicting, conflicting) > 0) {
        separate(group, conflicting);
      }
    }
  }

  /** The node of the replica that shares its zone with most others; of equals the fullest. */
  private String worstZoneConflict(Group group) {
    return group.replicas().stream()
        .map(ReplicaRef::nodeId)
        .max(
            Comparator.<String>comparingInt(id -> nodes.neighbours(group, id, id))
                .thenComparing(nodes.emptiestFirst()))
        .orElseThrow();
  }

  private void separate(Group group, String from) {
    String shares = "has several replicas in zone " + nodes.zone(from);
    target(group, from)
        .filter(to -> nodes.neighbours(group, from, to) < nodes.neighbours(group, from, from))
        .ifPresent(to -> {
          if (hasHeld(group)) {
            note(group, shares + ", as placed by hand (silkkv placement release)");
          } else {
            round.moveGroup(group, from, to, "it " + shares);
          }
        });
  }

  /** Empty too while the nodes of the best zones are busy: waiting is better than a worse zone. */
  private Optional<String> target(Group group, String from) {
    return nodes.best(nodes.candidates(group, bytes(group)), group, from).stream()
        .filter(id -> round.layout.copiesTo(id) < COPIES_PER_NODE)
        .findFirst();
  }

  private long bytes(Group group) {
    return round.layout.of(group).bytes();
  }

  private boolean isHeld(Group group) {
    return round.shardsOf(group).stream().allMatch(shard -> round.map().held(shard.shardId()));
  }

  private boolean hasHeld(Group group) {
    return round.shardsOf(group).stream().anyMatch(shard -> round.map().held(shard.shardId()));
  }

  private void note(Group group, String text) {
    round.note(Note.Kind.REPLICATION, group.number(), "group " + group.number() + " " + text);
  }
}
