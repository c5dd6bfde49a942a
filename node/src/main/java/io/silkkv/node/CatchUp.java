package io.silkkv.node;

import io.silkkv.node.admin.Health;
import io.silkkv.node.shard.Group;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.RepairStatus;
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
 * had committed a moment ago, and have all its shards. Once caught up, a group stays so unless it
 * has to fetch shards: lag is shown by metrics, and no reason to take the node out of service.
 * Learners and groups without shards do not count. One thread looks; any may check.
 */
final class CatchUp {
  /** Asks a leader how far its group is committed; may take a while. */
  @FunctionalInterface
  interface LeaderCommits {
    /** Empty when the peer does not answer or does not lead. */
    OptionalLong committedIndex(long group, String leaderPeerId);
  }

  /** A target that took longer to reach is outdated: two seconds of looks. */
  private static final int FRESH_LOOKS = 20;

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final LeaderCommits leaders;

  /** By group. */
  private final Map<Long, Target> targets = new ConcurrentHashMap<>();

  /** Confined to the thread that looks. */
  private long looks;

  /** The index that a group must reach, and the look at which its leader told it. */
  private record Target(long index, long look, boolean reached) {}

  private final Set<Long> caughtUp = ConcurrentHashMap.newKeySet();

  CatchUp(String peerId, ShardMapHolder maps, ReplicaDirectory replicas, LeaderCommits leaders) {
    this.peerId = peerId;
    this.maps = maps;
    this.replicas = replicas;
    this.leaders = leaders;
  }

  /** Asks the leaders that are known and were not asked yet, and notes progress. Call it often. */
  void look() {
    looks++;
    targets.keySet().removeIf(number -> replicas.group(number) == null);
    caughtUp.retainAll(targets.keySet());
    for (Group group : replicas.groups()) {
      if (isFetching(group)) {
        caughtUp.remove(group.number());
      }
      if (!caughtUp.contains(group.number())) {
        look(group);
      }
    }
  }

  /** Damage has a check of its own. */
  private static boolean isFetching(Group group) {
    RepairStatus repair = group.state().repair();
    return repair.phase() != RepairStatus.Phase.HEALTHY && repair.damage().isEmpty();
  }

  private void look(Group group) {
    long number = group.number();
    if (!targets.containsKey(number)) {
      ask(group);
    }
    Target target = targets.get(number);
    if (target == null
        || target.index() > group.state().appliedIndex()
        || !votes(maps.map(), number)) {
      return;
    }
    if (!target.reached()) {
      // A vote needs the log only, and healing a shard may need a leader.
      group.caughtUp();
      targets.put(number, new Target(target.index(), target.look(), true));
    }
    if (!maps.confirmed() || !lack(group).isEmpty()) {
      return;
    }
    if (looks - target.look() > FRESH_LOOKS) {
      ask(group);
    } else {
      caughtUp.add(number);
    }
  }

  private void ask(Group group) {
    ReplicaState state = group.state();
    String leader = state.leaderPeerId();
    // A new leader would ask its own stored address, which in a copy is that of the original.
    boolean newLeader = state.role() == ReplicaState.Role.LEADER && !state.ready();
    if (leader != null && !newLeader) {
      OptionalLong committed =
          state.ready()
              ? OptionalLong.of(state.committedIndex())
              : leaders.committedIndex(group.number(), leader);
      committed.ifPresent(index -> targets.put(group.number(), new Target(index, looks, false)));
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
    if (caughtUp.contains(number)) {
      return new Health.Check(name, true, "applied up to " + group.state().appliedIndex());
    }
    String lack = lack(group);
    return new Health.Check(name, false, lack.isEmpty() ? "compares itself with its leader" : lack);
  }

  /** What a group still waits for; empty when nothing. */
  private String lack(Group group) {
    ReplicaState state = group.state();
    Target target = targets.get(group.number());
    if (target == null) {
      String leader = state.leaderPeerId();
      return leader == null ? "no leader known yet" : "waits for leader " + leader;
    }
    if (target.index() > state.appliedIndex()) {
      return "applied " + state.appliedIndex() + " of " + target.index() + " log entries";
    }
    if (!group.founded()
        && group.number() != ShardMap.META_SHARD_ID
        && maps.map().allows(Feature.SHARED_GROUPS)) {
      return "waits for its leader to create the shards";
    }
    if (group.whole()) {
      return "";
    }
    return "shards are still catching up"
        + (isFetching(group)
            ? ": has "
                + group.held().size()
                + " of "
                + group.shards().size()
                + "; "
                + state.repair().phase()
                + " "
                + state.repair().detail()
            : "");
  }

  private boolean votes(ShardMap map, long number) {
    var group = map.group(number);
    ReplicaRef own = group == null ? null : group.replicaOf(peerId);
    return own != null && own.role() == ReplicaRef.Role.VOTER;
  }
}
