package io.silkkv.router;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the next version of a shard map. {@link #finish} applies the consequences of the edits: it
 * starts the operations that waited, drops unused groups, and gives each shard the replicas of its
 * group. Not thread-safe.
 */
final class MapEditor {
  /**
   * Groups that exist at once only to change one shard's replicas: each costs its nodes threads.
   */
  static final int MAX_CONCURRENT_CHANGES = 16;

  final List<NodeInfo> nodes;
  final List<Merge> merges;
  final Set<Long> pinned;
  final Set<Long> held;
  final Set<Long> keptCuts;

  /** By number. */
  final Map<Long, Group> groups = new TreeMap<>();

  // Below: by shard id.
  final Map<Long, Handover> handovers = new LinkedHashMap<>();
  final Map<Long, ReplicaChange> replicaChanges = new LinkedHashMap<>();
  private final Map<Long, Shard> changed = new LinkedHashMap<>();
  private final Set<Long> removed = new HashSet<>();

  private final ShardMap base;
  private long highestId;

  MapEditor(ShardMap base) {
    this.base = base;
    this.nodes = new ArrayList<>(base.nodes());
    this.merges = new ArrayList<>(base.merges());
    this.pinned = new HashSet<>(base.grouping().pinned());
    this.held = new HashSet<>(base.grouping().holds().replicas());
    this.keptCuts = new HashSet<>(base.grouping().holds().cuts());
    this.highestId = base.highestId();
    base.groups().forEach(group -> groups.put(group.number(), group));
    base.handovers().forEach(handover -> handovers.put(handover.shardId(), handover));
    base.grouping().replicaChanges().forEach(each -> replicaChanges.put(each.shardId(), each));
  }

  void put(Shard shard) {
    changed.put(shard.shardId(), shard);
  }

  void put(Group group) {
    groups.put(group.number(), group);
  }

  void remove(long shardId) {
    removed.add(shardId);
    release(shardId);
  }

  void release(long shardId) {
    pinned.remove(shardId);
    held.remove(shardId);
    keptCuts.remove(shardId);
  }

  /** A new shard stays where an operator has put the one that it is made of. */
  void inherit(long parentId, long shardId) {
    if (base.pinned(parentId)) {
      pinned.add(shardId);
    }
    if (base.held(parentId)) {
      held.add(shardId);
    }
  }

  /** Plans a split, and returns the id of the new shard. */
  long split(long shardId, ByteString at) {
    long newShardId = newId();
    put(shard(shardId).withSplit(new Shard.Split(at, newShardId)));
    return newShardId;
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
    for (long shardId : outdated()) {
      put(shard(shardId).withReplicas(replicasOf(shardId)));
    }
    return base.edited(
        base.version() + 1,
        base.members().withNodes(nodes),
        new Grouping(
            List.copyOf(groups.values()),
            highestId,
            List.copyOf(handovers.values()),
            merges,
            List.copyOf(replicaChanges.values()),
            pinned,
            new ManualPlacements(held, keptCuts)),
        changed.values(),
        removed);
  }

  /** The shards that may show other replicas than they should. */
  private Set<Long> outdated() {
    Set<Long> ids = new HashSet<>(changed.keySet());
    ids.addAll(replicaChanges.keySet());
    base.grouping().replicaChanges().forEach(change -> ids.add(change.shardId()));
    for (Group before : base.groups()) {
      Group now = groups.get(before.number());
      if (now != null && !now.replicas().equals(before.replicas())) {
        base.shardsOf(before.number()).forEach(shard -> ids.add(shard.shardId()));
      }
    }
    ids.removeAll(removed);
    return ids;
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
    if (replicaChanges.isEmpty()) {
      return;
    }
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
    long slots =
        Math.min(MAX_CONCURRENT_CHANGES - running, base.groupLimit() - (groups.size() - 1));
    sharing.stream()
        .limit(Math.max(0, slots))
        .forEach(id -> handOver(id, addGroupBeside(groupOf(id))));
  }

  /** A change shows while it waits, because callers watch the shard's replicas for its end. */
  private List<ReplicaRef> replicasOf(long shardId) {
    ReplicaChange change = replicaChanges.get(shardId);
    return change == null ? groupOf(shardId).replicas() : change.appliedTo(groupOf(shardId), nodes);
  }

  private Group groupOf(long shardId) {
    return Objects.requireNonNull(groups.get(shard(shardId).groupNumber()));
  }

  private Shard shard(long shardId) {
    Shard shard = changed.get(shardId);
    return shard == null ? Require.shard(base, shardId) : shard;
  }

  /** The number of shards in each group that has some. */
  private Map<Long, Integer> sizes() {
    Map<Long, Integer> sizes = new HashMap<>();
    base.groups().forEach(group -> sizes.put(group.number(), base.shardsOf(group.number()).size()));
    Stream.concat(changed.keySet().stream(), removed.stream())
        .map(base::byId)
        .filter(Objects::nonNull)
        .forEach(before -> sizes.merge(before.groupNumber(), -1, Integer::sum));
    changed.values().forEach(shard -> sizes.merge(shard.groupNumber(), 1, Integer::sum));
    sizes.values().removeIf(size -> size == 0);
    return sizes;
  }
}
