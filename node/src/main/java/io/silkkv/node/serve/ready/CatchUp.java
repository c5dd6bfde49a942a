package io.silkkv.node.serve.ready;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.StatusSource;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.status.RepairStatus;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.router.Plural;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether the node's groups have caught up since its start: each must have applied what its leader
 * had committed a moment ago, and have all its shards. Once caught up, a group stays so unless it
 * has to fetch shards or is banned from voting: lag is shown by metrics, and no reason to take the
 * node out of service.
 *
 * <p>Groups without shards do not count, nor one that has long had no leader. A replica that a
 * running node gains counts only once it has caught up, or while it fetches shards. But a node that
 * starts also waits for its learners in groups that are short of voters, as after a lost disk:
 * whoever takes "all are ready" for "one may stop" would else end their majority. One poll at a
 * time; any may check.
 */
public final class CatchUp {
  /** Asks a leader how far its group is committed. */
  @FunctionalInterface
  public interface LeaderCommits {
    /** Empty when the peer does not answer or does not lead. */
    CompletableFuture<OptionalLong> committedIndex(long group, String leaderPeerId);
  }

  /** A target that took longer to reach is outdated. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final LeaderCommits leaders;
  private final LongPredicate isOut;
  private final LongSupplier nanoTime;

  /** By group. */
  private final Map<Long, Target> targets = new ConcurrentHashMap<>();

  /**
   * The index that a group must reach, and when its leader told it.
   *
   * @param banned whether the replica had a vote ban when it asked
   */
  private record Target(long index, long at, boolean banned, boolean reached) {}

  /** Groups whose leaders have not answered yet. */
  private final Set<Long> asking = ConcurrentHashMap.newKeySet();

  private final Set<Long> caughtUp = ConcurrentHashMap.newKeySet();

  /** The groups that count after the start. */
  private final Set<Long> expected = ConcurrentHashMap.newKeySet();

  private volatile boolean started;

  /**
   * @param isOut whether a group has long had no leader
   */
  public CatchUp(
      String peerId,
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      LeaderCommits leaders,
      LongPredicate isOut,
      LongSupplier nanoTime) {
    this.peerId = peerId;
    this.maps = maps;
    this.replicas = replicas;
    this.leaders = leaders;
    this.isOut = isOut;
    this.nanoTime = nanoTime;
  }

  /** Asks leaders through their status. */
  public static LeaderCommits asking(StatusSource peers, ShardMapHolder maps) {
    return (number, leader) ->
        maps.map().nodes().stream()
            .filter(node -> node.peerId().equals(leader))
            .findFirst()
            .map(peers::status)
            .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
            .thenApply(answer ->
                answer.stream()
                    .flatMap(status -> status.getGroupsList().stream())
                    .filter(group -> group.getNumber() == number && group.getLeaderReady())
                    .mapToLong(GroupStatus::getCommittedIndex)
                    .findFirst());
  }

  /** Whether a poll would find something to do. Never waits. */
  boolean isDue() {
    return targets.keySet().stream().anyMatch(number -> replicas.group(number) == null)
        || replicas.groups().stream()
            .anyMatch(group -> !caughtUp.contains(group.number()) || hasFallenBack(group));
  }

  /** Asks the leaders that are known and were not asked yet, and notes progress. Call it often. */
  void poll() {
    targets.keySet().removeIf(number -> replicas.group(number) == null);
    caughtUp.retainAll(targets.keySet());
    expected.removeIf(number -> !votes(maps.map(), number));
    for (LocalGroup group : replicas.groups()) {
      if (hasFallenBack(group)) {
        caughtUp.remove(group.number());
      }
      if (!caughtUp.contains(group.number())) {
        poll(group);
      }
    }
  }

  private static boolean hasFallenBack(LocalGroup group) {
    return isFetching(group) || group.voteBan() != null;
  }

  /** Damage has a check of its own. */
  private static boolean isFetching(LocalGroup group) {
    RepairStatus repair = group.state().repair();
    return repair.phase() != RepairStatus.Phase.HEALTHY && repair.damage().isEmpty();
  }

  private void poll(LocalGroup group) {
    long number = group.number();
    if (!counts(targets.get(number), group)) {
      targets.remove(number);
      ask(group);
    }
    Target target = targets.get(number);
    if (target == null
        || !counts(target, group)
        || target.index() > group.state().appliedIndex()
        || !votes(maps.map(), number)) {
      return;
    }
    if (!target.reached()) {
      // A vote needs the log only, and healing a shard may need a leader.
      group.caughtUp();
      targets.replace(
          number, target, new Target(target.index(), target.at(), target.banned(), true));
    }
    if (!maps.confirmed() || !lack(group).isEmpty()) {
      return;
    }
    if (nanoTime.getAsLong() - target.at() > FRESH_NANOS) {
      ask(group);
    } else {
      caughtUp.add(number);
      expected.add(number);
    }
  }

  /** A vote ban ends only with a target that was asked for during that ban. */
  private static boolean counts(@Nullable Target target, LocalGroup group) {
    return target != null && (group.voteBan() == null || (target.banned() && !target.reached()));
  }

  private void ask(LocalGroup group) {
    ReplicaState state = group.state();
    String leader = state.leaderPeerId();
    boolean banned = group.voteBan() != null;
    // A new leader would ask its own stored address, which in a copy is that of the original. A
    // banned one is about to step down, and cannot vouch for itself.
    boolean unfit = state.role() == ReplicaState.Role.LEADER && (banned || !state.ready());
    long number = group.number();
    if (leader != null && !unfit && asking.add(number)) {
      CompletableFuture<OptionalLong> committed =
          state.ready()
              ? CompletableFuture.completedFuture(OptionalLong.of(state.committedIndex()))
              : leaders.committedIndex(number, leader);
      var _ =
          committed
              .thenAccept(said -> said.ifPresent(index -> aimAt(number, index, banned)))
              .whenComplete((done, failure) -> asking.remove(number));
    }
  }

  private void aimAt(long number, long index, boolean banned) {
    targets.put(number, new Target(index, nanoTime.getAsLong(), banned, false));
  }

  /** The node is ready for the first time. */
  void started() {
    ShardMap map = maps.map();
    map.groups().stream()
        .map(planned -> planned.number())
        .filter(number -> votes(map, number) && !map.shardsOf(number).isEmpty())
        .forEach(expected::add);
    started = true;
  }

  List<HealthReport.Check> checks() {
    ShardMap map = maps.map();
    List<HealthReport.Check> checks = new ArrayList<>();
    for (var planned : map.groups()) {
      long number = planned.number();
      List<Shard> shards = map.shardsOf(number);
      if (shards.isEmpty()) {
        continue;
      }
      String name = shards.size() == 1 ? "shard " + shards.get(0).shardId() : "group " + number;
      if (votes(map, number) && isOut.test(number)) {
        String detail = "has no leader; the node serves the other groups" + banOf(number);
        checks.add(new HealthReport.Check(name, true, detail));
      } else if (votes(map, number) && !isNewReplica(number)) {
        checks.add(check(name, number));
      } else if (!started && isMissedIn(planned.replicas())) {
        checks.add(
            new HealthReport.Check(
                name, false, "is short of voters, and this one has no vote yet"));
      }
    }
    return checks;
  }

  private boolean isNewReplica(long number) {
    LocalGroup group = replicas.group(number);
    return started && !expected.contains(number) && (group == null || !isFetching(group));
  }

  private boolean isMissedIn(List<ReplicaRef> members) {
    List<ReplicaRef> learners =
        members.stream().filter(each -> each.role() == ReplicaRef.Role.LEARNER).toList();
    return members.size() - learners.size() < ShardMap.REPLICAS
        && learners.stream().anyMatch(each -> each.peerId().equals(peerId) && !each.withdrawn());
  }

  private HealthReport.Check check(String name, long number) {
    LocalGroup group = replicas.group(number);
    if (group == null) {
      return new HealthReport.Check(name, false, "not open yet");
    }
    if (caughtUp.contains(number)) {
      return new HealthReport.Check(name, true, "applied up to " + group.state().appliedIndex());
    }
    String lack = lack(group);
    return new HealthReport.Check(
        name, false, (lack.isEmpty() ? "compares itself with its leader" : lack) + banOf(number));
  }

  private String banOf(long number) {
    LocalGroup group = replicas.group(number);
    String why = group == null ? null : group.voteBan();
    return why == null ? "" : "; banned from voting until it has caught up, because " + why;
  }

  /** What a group still waits for; empty when nothing. */
  private String lack(LocalGroup group) {
    ReplicaState state = group.state();
    Target target = targets.get(group.number());
    if (target == null) {
      String leader = state.leaderPeerId();
      return leader == null ? "no leader known yet" : "waits for leader " + leader;
    }
    if (target.index() > state.appliedIndex()) {
      return "applied "
          + state.appliedIndex()
          + " of "
          + Plural.of(target.index(), "log entry", "log entries");
    }
    if (!group.founded() && group.number() != ShardMap.META_SHARD_ID) {
      return "waits for its leader to create the shards";
    }
    if (group.intact() || state.repair().hasLostKeys()) {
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
