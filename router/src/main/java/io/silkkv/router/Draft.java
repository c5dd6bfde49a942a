package io.silkkv.router;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The next version of a map while it is edited. {@link #finish} draws the consequences of any edit:
 * it starts the operations that waited, drops unused groups, and gives each shard the replicas of
 * its group. Confined to one call.
 */
final class Draft {
  /**
   * Groups that exist at once only to change one shard's replicas: each costs its nodes threads.
   */
  static final int CHANGES_AT_ONCE = 16;

  final List<NodeInfo> nodes;
  final List<Merge> merges;
  final Set<Long> pinned;

  /** By number. */
  final Map<Long, Group> groups = new TreeMap<>();

  // Below: by shard id.
  final Map<Long, Shard> shards = new LinkedHashMap<>();
  final Map<Long, Handover> handovers = new LinkedHashMap<>();
  final Map<Long, ReplicaChange> replicaChanges = new LinkedHashMap<>();

  private final ShardMap base;
  private long highestId;

  Draft(ShardMap base) {
    this.base = base;
    this.nodes = new ArrayList<>(base.nodes());
    this.merges = new ArrayList<>(base.merges());
    this.pinned = new HashSet<>(base.grouping().pinned());
    this.highestId = base.highestId();
    base.groups().forEach(group -> groups.put(group.number(), group));
    base.all().forEach(shard -> shards.put(shard.shardId(), shard));
    base.handovers().forEach(handover -> handovers.put(handover.shardId(), handover));
    base.grouping().replicaChanges().forEach(each -> replicaChanges.put(each.shardId(), each));
  }

  void put(Shard shard) {
    shards.put(shard.shardId(), shard);
  }

  void put(Group group) {
    groups.put(group.number(), group);
  }

  long newId() {
    return ++highestId;
  }

  /** Adds an empty group on the nodes of one at rest, and returns its number. */
  long addGroupBeside(Group other) {
    Group group = new Group(newId(), other.replicas(), 0, 0);
    put(group);
    return group.number();
  }

  void handOver(long shardId, long to) {
    handovers.put(
        shardId, new Handover(shardId, groupOf(shardId).number(), to, base.version() + 1));
  }

  ShardMap finish() {
    merges.forEach(this::bringTogether);
    startReplicaChanges();
    Set<Long> used = new HashSet<>(sizes().keySet());
    handovers.values().forEach(handover -> used.add(handover.to()));
    groups.keySet().retainAll(used);
    pinned.retainAll(shards.keySet());
    shards.replaceAll((id, shard) -> shard.withReplicas(replicasOf(id)));
    Shard meta = Objects.requireNonNull(shards.remove(ShardMap.META_SHARD_ID));
    return base.next(
        meta,
        shards.values().stream()
            .sorted(Comparator.comparing(Shard::start, KeyOrder::compare))
            .toList(),
        nodes,
        new Grouping(
            List.copyOf(groups.values()),
            highestId,
            List.copyOf(handovers.values()),
            merges,
            List.copyOf(replicaChanges.values()),
            pinned));
  }

  private void bringTogether(Merge merge) {
    long left = groupOf(merge.left()).number();
    long right = groupOf(merge.right()).number();
    if (left == right
        || handovers.containsKey(merge.left())
        || handovers.containsKey(merge.right())) {
      return;
    }
    if (pinned.contains(merge.right())) {
      handOver(merge.left(), right);
    } else {
      handOver(merge.right(), left);
    }
  }

  private void startReplicaChanges() {
    replicaChanges.values().removeIf(change -> !change.fits(groupOf(change.shardId())));
    Map<Long, Integer> sizes = sizes();
    List<Long> sharing = new ArrayList<>();
    for (ReplicaChange change : List.copyOf(replicaChanges.values())) {
      Group group = groupOf(change.shardId());
      if (group.changing() || handovers.containsKey(change.shardId())) {
        continue;
      }
      if (sizes.getOrDefault(group.number(), 0) > 1) {
        sharing.add(change.shardId());
      } else if (handovers.values().stream().noneMatch(each -> each.involves(group.number()))) {
        put(group.withReplicas(change.appliedTo(group, nodes)));
        replicaChanges.remove(change.shardId());
      }
    }
    long running =
        groups.values().stream()
            .filter(group -> sizes.getOrDefault(group.number(), 0) <= (group.changing() ? 1 : 0))
            .count();
    long room = Math.min(CHANGES_AT_ONCE - running, ShardMap.MAX_GROUPS - (groups.size() - 1));
    sharing.stream()
        .limit(Math.max(0, room))
        .forEach(id -> handOver(id, addGroupBeside(groupOf(id))));
  }

  /** A change shows while it waits, because callers watch the shard's replicas for its end. */
  private List<ReplicaRef> replicasOf(long shardId) {
    ReplicaChange change = replicaChanges.get(shardId);
    return change == null ? groupOf(shardId).replicas() : change.appliedTo(groupOf(shardId), nodes);
  }

  private Group groupOf(long shardId) {
    return Objects.requireNonNull(
        groups.get(Objects.requireNonNull(shards.get(shardId)).groupNumber()));
  }

  /** The number of shards in each group that has some. */
  private Map<Long, Integer> sizes() {
    Map<Long, Integer> sizes = new HashMap<>();
    shards.values().forEach(shard -> sizes.merge(shard.groupNumber(), 1, Integer::sum));
    return sizes;
  }
}
