package io.silkkv.node;

import io.silkkv.node.admin.Health;
import io.silkkv.node.shard.Group;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.ReplicaState;
import io.silkkv.router.Feature;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Whether the node's groups have caught up since its start: each must have applied what its leader
 * had committed when it was first asked, and have all its shards. Once caught up, a group stays so:
 * falling behind later is lag, which metrics show, and no reason to take the node out of service.
 * Learners and groups without shards do not count. One thread looks; any may check.
 */
final class CatchUp {
  /** Asks a leader how far its group is committed; may take a while. */
  @FunctionalInterface
  interface LeaderCommits {
    /** Empty when the peer does not answer or does not lead. */
    OptionalLong committedIndex(long group, String leaderPeerId);
  }

  private static final long REACHED = -1;

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final LeaderCommits leaders;

  /** Group to the index that it must reach. */
  private final Map<Long, Long> targets = new ConcurrentHashMap<>();

  private final Set<Long> caughtUp = ConcurrentHashMap.newKeySet();

  CatchUp(String peerId, ShardMapHolder maps, ReplicaDirectory replicas, LeaderCommits leaders) {
    this.peerId = peerId;
    this.maps = maps;
    this.replicas = replicas;
    this.leaders = leaders;
  }

  /** Asks the leaders that are known and were not asked yet, and notes progress. Call it often. */
  void look() {
    targets.keySet().removeIf(number -> replicas.group(number) == null);
    caughtUp.retainAll(targets.keySet());
    for (Group group : replicas.groups()) {
      if (!caughtUp.contains(group.number())) {
        look(group);
      }
    }
  }

  private void look(Group group) {
    long number = group.number();
    ReplicaState state = group.state();
    String leader = state.leaderPeerId();
    // A new leader would ask its own stored address, which in a copy is that of the original.
    boolean newLeader = state.role() == ReplicaState.Role.LEADER && !state.ready();
    if (leader != null && !newLeader && !targets.containsKey(number)) {
      OptionalLong committed =
          state.ready()
              ? OptionalLong.of(state.committedIndex())
              : leaders.committedIndex(number, leader);
      committed.ifPresent(index -> targets.put(number, index));
    }
    Long target = targets.get(number);
    if (target == null || target > state.appliedIndex() || !votes(maps.map(), number)) {
      return;
    }
    if (target != REACHED) {
      // A vote needs the log only, and healing a shard may need a leader.
      group.caughtUp();
      targets.put(number, REACHED);
    }
    if (maps.confirmed() && lack(group).isEmpty()) {
      caughtUp.add(number);
    }
  }

  List<Health.Check> checks() {
    ShardMap map = maps.map();
    List<Health.Check> checks = new ArrayList<>();
    for (var planned : map.groups()) {
      long number = planned.number();
      List<Shard> shards = map.shardsOf(number);
      if (votes(map, number) && !shards.isEmpty()) {
        String name = shards.size() == 1 ? "shard " + shards.get(0).shardId() : "group " + number;
        checks.add(check(name, number));
      }
    }
    return checks;
  }

  private Health.Check check(String name, long number) {
    Group group = replicas.group(number);
    if (group == null) {
      return new Health.Check(name, false, "not open yet");
    }
    String lack = caughtUp.contains(number) ? "" : lack(group);
    return lack.isEmpty()
        ? new Health.Check(name, true, "applied up to " + group.state().appliedIndex())
        : new Health.Check(name, false, lack);
  }

  /** What a group still waits for; empty when nothing. */
  private String lack(Group group) {
    ReplicaState state = group.state();
    Long target = targets.get(group.number());
    if (target == null) {
      String leader = state.leaderPeerId();
      return leader == null ? "no leader known yet" : "waits for leader " + leader;
    }
    if (target > state.appliedIndex()) {
      return "applied " + state.appliedIndex() + " of " + target + " log entries";
    }
    if (!group.founded()
        && group.number() != ShardMap.META_SHARD_ID
        && maps.map().allows(Feature.SHARED_GROUPS)) {
      return "waits for its leader to create the shards";
    }
    return group.whole() ? "" : "shards are still catching up";
  }

  private boolean votes(ShardMap map, long number) {
    var group = map.group(number);
    ReplicaRef own = group == null ? null : group.replicaOf(peerId);
    return own != null && own.role() == ReplicaRef.Role.VOTER;
  }
}
