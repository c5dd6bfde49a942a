package io.silkkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.Feature;
import io.silkkv.router.Group;
import io.silkkv.router.Handover;
import io.silkkv.router.Merge;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Raft groups that follow the shard map as nodes do, one random step at a time. Leaders act on old
 * maps, and replicas lag behind their logs.
 */
final class SimulatedGroups implements Peers {
  final Set<String> down = new HashSet<>();
  int statusCalls;

  private final Random random;
  private final Map<Long, Raft> groups = new TreeMap<>();
  private final Map<String, ShardMap> known = new HashMap<>();

  /**
   * A group's state after a log entry.
   *
   * @param mapVersion the highest that was accepted
   * @param since index at which each carried shard came
   * @param released handover ids by shard
   */
  private record Roster(long mapVersion, Map<Long, Integer> since, Map<Long, Long> released) {}

  private static final class Raft {
    final List<Roster> log = new ArrayList<>();
    final Map<String, Integer> applied = new HashMap<>();
    Set<String> voters;
    String leader = "";
    long term;
    long haltedAt;

    Raft(Set<String> voters) {
      this.voters = voters;
      log.add(new Roster(0, Map.of(), Map.of()));
    }

    Roster last() {
      return log.get(log.size() - 1);
    }

    int applied(String peerId) {
      return applied.getOrDefault(peerId, 0);
    }
  }

  SimulatedGroups(Random random) {
    this.random = random;
  }

  /** Each live node may read the map, apply entries, win an election or propose. */
  void step(ShardMap map) {
    groups.keySet().removeIf(number -> map.group(number) == null);
    for (NodeInfo node : map.nodes()) {
      if (!known.containsKey(node.peerId()) || random.nextBoolean()) {
        known.put(node.peerId(), map);
      }
    }
    for (Group group : map.groups()) {
      Raft raft = groups.computeIfAbsent(group.number(), number -> new Raft(group.wanted()));
      List<String> live =
          group.replicas().stream()
              .filter(r -> !down.contains(r.nodeId()))
              .map(ReplicaRef::peerId)
              .toList();
      live.stream()
          .filter(peer -> random.nextInt(6) == 0)
          .forEach(peer -> raft.applied.put(peer, raft.log.size() - 1));
      List<String> voting = live.stream().filter(raft.voters::contains).toList();
      if (2 * voting.size() <= raft.voters.size()) {
        raft.leader = "";
        continue;
      }
      if (!voting.contains(raft.leader) || random.nextInt(20) == 0) {
        raft.leader = voting.get(random.nextInt(voting.size()));
        raft.term++;
      }
      propose(raft, group.number(), known.get(raft.leader));
      raft.applied.put(raft.leader, raft.log.size() - 1);
      if (group.withdrawing()) {
        raft.haltedAt = map.version();
      } else if (group.learners().stream().allMatch(r -> live.contains(r.peerId()))
          && random.nextInt(3) == 0) {
        raft.voters = group.wanted();
      }
    }
  }

  private void propose(Raft raft, long number, ShardMap map) {
    Roster last = raft.last();
    if (map.group(number) == null || map.version() < last.mapVersion()) {
      return;
    }
    int index = raft.log.size();
    Map<Long, Integer> since = new HashMap<>(last.since());
    Map<Long, Long> released = new HashMap<>(last.released());
    if (index == 1) {
      map.shardsOf(number).forEach(shard -> since.put(shard.shardId(), index));
    }
    released
        .entrySet()
        .removeIf(
            each ->
                map.handover(each.getKey()) == null
                    || map.handover(each.getKey()).id() != each.getValue());
    for (Shard shard : map.dueSplits(number)) {
      assertThat(since).containsKey(shard.shardId());
      since.putIfAbsent(shard.split().newShardId(), index);
    }
    for (Merge merge : map.dueMerges(number)) {
      if (since.putIfAbsent(merge.newShardId(), index) == null) {
        assertThat(since.remove(merge.left())).isNotNull();
        assertThat(since.remove(merge.right())).isNotNull();
      }
    }
    for (Handover handover : map.handovers()) {
      Raft source = groups.get(handover.from());
      if (handover.from() == number && since.remove(handover.shardId()) != null) {
        released.put(handover.shardId(), handover.id());
      } else if (handover.to() == number
          && source != null
          && source
                  .log
                  .get(source.applied(raft.leader))
                  .released()
                  .getOrDefault(handover.shardId(), 0L)
              == handover.id()) {
        since.putIfAbsent(handover.shardId(), index);
      }
    }
    if (index == 1 || !since.equals(last.since()) || !released.equals(last.released())) {
      raft.log.add(new Roster(map.version(), since, released));
    }
  }

  /** The group whose log has each shard; fails when two have. */
  Map<Long, Long> owners() {
    Map<Long, Long> owners = new HashMap<>();
    groups.forEach(
        (number, raft) ->
            raft.last()
                .since()
                .keySet()
                .forEach(id -> assertThat(owners.put(id, number)).isNull()));
    return owners;
  }

  /** Whether a majority of its group has applied the entry with which a shard last came. */
  boolean isDurable(Shard shard) {
    Raft raft = groups.get(shard.groupNumber());
    int since = raft.last().since().getOrDefault(shard.shardId(), Integer.MAX_VALUE);
    return 2 * raft.voters.stream().filter(peer -> raft.applied(peer) >= since).count()
        > raft.voters.size();
  }

  /** The term of a shard as clients are told. */
  long term(ShardMap map, Shard shard) {
    return map.groupOf(shard).termBase() + groups.get(shard.groupNumber()).term;
  }

  @Override
  public CompletableFuture<Optional<NodeStatus>> status(NodeInfo node) {
    statusCalls++;
    ShardMap map = known.get(node.peerId());
    if (map == null || down.contains(node.nodeId())) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    NodeStatus.Builder status =
        NodeStatus.newBuilder()
            .setNodeId(node.nodeId())
            .setPeerId(node.peerId())
            .setReady(true)
            .setProcessors(2)
            .setSupportedFeatureLevel(Feature.SUPPORTED_LEVEL);
    for (Group group : map.groups()) {
      Raft raft = groups.get(group.number());
      if (raft != null && group.replicaOf(node.peerId()) != null) {
        status.addGroups(replica(raft, node.peerId()).setNumber(group.number()));
      }
    }
    return CompletableFuture.completedFuture(Optional.of(status.build()));
  }

  private static GroupStatus.Builder replica(Raft raft, String peerId) {
    Roster roster = raft.log.get(raft.applied(peerId));
    GroupStatus.Builder status =
        GroupStatus.newBuilder()
            .setRole(peerId.equals(raft.leader) ? "LEADER" : "FOLLOWER")
            .setTerm(raft.term)
            .setLeaderNodeId(raft.leader)
            .setLeaderReady(true)
            .setAppliedIndex(raft.applied(peerId))
            .addAllVoters(raft.voters)
            .setVotersSettled(true)
            .setHaltedAtMapVersion(raft.haltedAt)
            .setFounded(raft.applied(peerId) > 0)
            .setWhole(true)
            .addAllHeld(roster.since().keySet());
    roster
        .released()
        .forEach(
            (shardId, id) -> status.addReleasedBuilder().setShardId(shardId).setHandoverId(id));
    return status;
  }

  @Override
  public CompletableFuture<Boolean> transferLeadership(
      NodeInfo from, long shardId, String toNodeId) {
    return CompletableFuture.completedFuture(false);
  }

  @Override
  public void hint(NodeInfo node) {
    // Nodes find the map in their own time.
  }

  @Override
  public CompletableFuture<Boolean> join(NodeInfo asked, NodeInfo joining) {
    return CompletableFuture.completedFuture(false);
  }
}
