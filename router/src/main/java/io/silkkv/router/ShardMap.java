package io.silkkv.router;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which shard holds which keys, which group carries which shard, and which nodes hold which group.
 * Immutable, so that a lookup needs no lock: a holder swaps a reference. Every key belongs to
 * exactly one data shard; the constructor refuses gaps, overlaps and replicas on unknown nodes.
 */
public final class ShardMap {
  /** The shard that keeps the cluster's own metadata. */
  public static final long META_SHARD_ID = 1;

  /** A quorum of three survives one lost node; more replicas cost writes without need. */
  public static final int REPLICAS = 3;

  /** Data shards at most: the map is one value, and every client holds a copy. */
  public static final int MAX_SHARDS = 4_096;

  /** No data group is added beyond this many, unless the cluster has more than 32 nodes. */
  public static final int MAX_GROUPS = 256;

  private static final int MAX_GROUPS_PER_NODE = 8;

  /** No shard is added beyond this size. It is half a value, so replicas and nodes still fit. */
  static final int MAX_BYTES = 1 << 20;

  /** Peer ids of forgotten nodes that a map keeps; the oldest go first. */
  public static final int FORGOTTEN_PEERS = 1_024;

  private final long version;
  private final UUID clusterId;
  private final ShardIndex shards;
  private final Members members;
  private final Grouping grouping;
  private final Map<String, NodeInfo> nodesById;
  private final Map<Long, Group> groupsByNumber;

  /**
   * A map of the given parts.
   *
   * @param version grows with every change; at least 1
   * @param shards the data shards, in key order, without gaps or overlaps
   * @throws IllegalArgumentException naming the first fault
   */
  public ShardMap(
      long version, UUID clusterId, Shard meta, List<Shard> shards, List<NodeInfo> nodes) {
    this(version, clusterId, ShardIndex.of(meta, shards), Members.initial(nodes));
  }

  /** Whoever has listed these shards has placed them by hand. */
  ShardMap(long version, UUID clusterId, ShardIndex shards, Members members) {
    this(
        version,
        clusterId,
        shards,
        members,
        Grouping.NONE.withHolds(ManualPlacements.inherited(shards)),
        null);
  }

  /**
   * @param changed the shards that were not part of a valid map before; null for all
   */
  private ShardMap(
      long version,
      UUID clusterId,
      ShardIndex shards,
      Members members,
      Grouping stored,
      @Nullable Collection<Shard> changed) {
    if (version < 1) {
      throw new IllegalArgumentException("a shard map's version starts at 1 but is " + version);
    }
    this.version = version;
    this.clusterId = clusterId;
    this.shards = shards;
    this.members = members;
    this.nodesById = members.byId();
    Collection<Shard> unchecked = changed == null ? shards.all() : changed;
    for (Shard shard : unchecked) {
      checkReplicas("shard", shard.shardId(), shard);
    }
    this.grouping = stored.covering(unchecked);
    this.groupsByNumber =
        grouping.groups().stream().collect(Collectors.toMap(Group::number, group -> group));
    for (Group group : grouping.groups()) {
      checkReplicas("group", group.number(), group);
    }
  }

  static ShardMap of(
      long version, UUID clusterId, ShardIndex shards, Members members, Grouping grouping) {
    return new ShardMap(version, clusterId, shards, members, grouping, null);
  }

  /**
   * The first map of a new cluster: shard 1 for metadata, shards 2, 3, ... for the ranges between
   * the split points. Each shard has a group of its own with up to {@link #REPLICAS} replicas;
   * shards start at different nodes of the list, so that first replicas are spread evenly. Peer ids
   * equal node ids.
   *
   * @param splitPoints strictly increasing, none empty
   */
  public static ShardMap initial(
      UUID clusterId, List<NodeInfo> nodes, List<ByteString> splitPoints) {
    return InitialMap.of(clusterId, nodes, splitPoints, splitPoints.size() + 1);
  }

  /**
   * The first map of a new cluster whose shards share groups. Each group carries a run of adjacent
   * shards, and has the number of the first.
   *
   * @param groups from 1 to {@link #MAX_GROUPS}; there are no more groups than shards
   */
  public static ShardMap initial(
      UUID clusterId, List<NodeInfo> nodes, List<ByteString> splitPoints, int groups) {
    if (groups < 1 || groups > MAX_GROUPS) {
      throw new IllegalArgumentException(
          "a cluster can start with 1 to " + MAX_GROUPS + " groups, not with " + groups);
    }
    return Require.withinLimits(
        InitialMap.of(clusterId, nodes, splitPoints, Math.min(groups, splitPoints.size() + 1)));
  }

  /** The id of a Raft group: the high half names the cluster, the low half is its number. */
  public static UUID groupId(UUID clusterId, long number) {
    return new UUID(clusterId.getMostSignificantBits(), number);
  }

  /** Grows with every change of the map. */
  public long version() {
    return version;
  }

  /** Chosen when the cluster was created. */
  public UUID clusterId() {
    return clusterId;
  }

  /**
   * The incarnation id, which tells this cluster from another that was created from the same
   * settings. It is the {@link #clusterId} if the founder's release chose no other.
   */
  public UUID incarnationId() {
    return Objects.requireNonNullElse(members.incarnationId(), clusterId);
  }

  /** A copy of this version with a {@link #incarnationId}, for the first map of a cluster. */
  public ShardMap foundedAs(UUID incarnationId) {
    return with(version, members.foundedAs(incarnationId));
  }

  /** The meta shard; its keys are not part of the clients' key space. */
  public Shard meta() {
    return shards.meta();
  }

  /** The data shards in key order. */
  public List<Shard> shards() {
    return shards.data();
  }

  /** The nodes, in the order in which they were given. */
  public List<NodeInfo> nodes() {
    return members.nodes();
  }

  /** See {@link FeatureLevel}; only grows. */
  public int featureLevel() {
    return members.featureLevel();
  }

  /** The next version, at another feature level. */
  ShardMap withFeatureLevel(int level) {
    return with(version + 1, members.withFeatureLevel(level));
  }

  /** The rules of automatic placement. */
  public Policy policy() {
    return members.policy();
  }

  /** The next version, with another policy; this map when it is the same. */
  public ShardMap withPolicy(Policy policy) {
    if (policy.equals(policy())) {
      return this;
    }

    return with(version + 1, members.withPolicy(policy));
  }

  /** The data shard of a key. */
  public Shard find(ByteString key) {
    return shards().get(shards.indexOf(key));
  }

  /**
   * The data shards that hold a part of {@code [start, end)}, in key order; a null or empty end is
   * no bound. An empty range has none.
   */
  public List<Shard> overlapping(ByteString start, @Nullable ByteString end) {
    if (!KeyOrder.isBefore(start, end)) {
      return List.of();
    }
    int from = shards.indexOf(start);
    int to = from + 1;
    while (to < shards().size() && KeyOrder.isBefore(shards().get(to).start(), end)) {
      to++;
    }
    return shards().subList(from, to);
  }

  /** The data shard that holds the keys just before an end; a null or empty end is no bound. */
  public Shard findBefore(@Nullable ByteString end) {
    if (end == null || end.isEmpty()) {
      return shards().get(shards().size() - 1);
    }
    int index = shards.indexOf(end);
    return index > 0 && shards().get(index).start().equals(end)
        ? shards().get(index - 1)
        : shards().get(index);
  }

  /** A data shard or the meta shard by its id; null when there is none. */
  public @Nullable Shard byId(long shardId) {
    return shards.byId(shardId);
  }

  /**
   * A node by its id.
   *
   * @throws IllegalArgumentException when the map has no such node; the message lists those it has
   */
  public NodeInfo node(String nodeId) {
    NodeInfo node = nodesById.get(nodeId);
    if (node == null) {
      throw new IllegalArgumentException(
          "the cluster has no node '" + nodeId + "'; it has " + nodesById.keySet());
    }
    return node;
  }

  /** A node by its id; null when the map has none. */
  public @Nullable NodeInfo findNode(String nodeId) {
    return nodesById.get(nodeId);
  }

  /**
   * This map with newer shards in the place of those whose keys they hold, as a refused request
   * attaches them. Its version stays, so a refresh still finds what else is new. Groups and pending
   * operations stay too: the result is for routing only.
   *
   * @return null when the shards do not fill a hole of their own shape, are not newer or name an
   *     unknown node: then only the whole map helps
   */
  public @Nullable ShardMap withCurrent(List<Shard> current) {
    List<Long> replaced = new ArrayList<>();
    for (Shard shard : current) {
      for (Shard old : overlapping(shard.start(), shard.end())) {
        if (shard.shardId() == old.shardId() && !shard.epoch().isAtLeast(old.epoch())) {
          return null;
        }
        replaced.add(old.shardId());
      }
    }
    try {
      return edited(version, members, grouping, current, replaced);
    } catch (IllegalArgumentException partial) {
      // Expected while a split is half known; the caller fetches the whole map.
      return null;
    }
  }

  /** The meta shard and the data shards. */
  public List<Shard> all() {
    return shards.all();
  }

  /** The Raft groups by number, the meta shard's first. One that awaits a handover may be empty. */
  public List<Group> groups() {
    return grouping.groups();
  }

  /** A group by its number; null when there is none. */
  public @Nullable Group group(long number) {
    return groupsByNumber.get(number);
  }

  /** The group of a shard of this map; during a handover, the source. */
  public Group groupOf(Shard shard) {
    return Require.group(this, shard.groupNumber());
  }

  /** The shards of a group, in key order. */
  public List<Shard> shardsOf(long group) {
    return shards.ofGroup(group);
  }

  /** The highest number that a shard or a group was ever given. */
  public long highestId() {
    return grouping.highestId();
  }

  /** Whether an operator has put a shard into its group. A change of its replicas ends that. */
  public boolean pinned(long shardId) {
    return grouping.pinned().contains(shardId);
  }

  /** Whether an operator has chosen the replicas of a shard; see {@link ManualPlacements}. */
  public boolean held(long shardId) {
    return grouping.holds().replicas().contains(shardId);
  }

  /** Whether a shard starts where an operator has split; see {@link ManualPlacements}. */
  public boolean keepsCut(long shardId) {
    return grouping.holds().cuts().contains(shardId);
  }

  /** The pending handovers, oldest first. */
  public List<Handover> handovers() {
    return grouping.handovers();
  }

  /** The pending handover of a shard; null when there is none. */
  public @Nullable Handover handover(long shardId) {
    for (Handover handover : handovers()) {
      if (handover.shardId() == shardId) {
        return handover;
      }
    }
    return null;
  }

  /** The pending merges, oldest first. */
  public List<Merge> merges() {
    return grouping.merges();
  }

  /** The pending merge that retires a shard; null when there is none. */
  public @Nullable Merge merge(long shardId) {
    for (Merge merge : merges()) {
      if (merge.left() == shardId || merge.right() == shardId) {
        return merge;
      }
    }
    return null;
  }

  /** The shards with a pending split, in key order. */
  public List<Shard> splitting() {
    return shards.splitting();
  }

  /** The shards that a group is to split now. Others wait for a handover. */
  public List<Shard> dueSplits(long group) {
    return splitting().stream().filter(shard -> staysIn(group, shard.shardId())).toList();
  }

  /** The merges that a group is to make now. Others wait for a handover. */
  public List<Merge> dueMerges(long group) {
    return merges().stream()
        .filter(merge -> staysIn(group, merge.left()) && staysIn(group, merge.right()))
        .toList();
  }

  private boolean staysIn(long group, long shardId) {
    return Require.shard(this, shardId).groupNumber() == group && handover(shardId) == null;
  }

  /** Whether nothing is pending for a shard, which also holds when it is gone. */
  public boolean atRest(long shardId) {
    Shard shard = byId(shardId);
    return shard == null
        || (!shard.changing()
            && shard.split() == null
            && handover(shardId) == null
            && merge(shardId) == null);
  }

  /**
   * Whether a peer must keep what it has of a shard: this map puts the shard there, is about to
   * make it there, or is too old to know it.
   */
  public boolean keeps(String peerId, long shardId) {
    Shard known = byId(shardId);
    Shard shard = known == null ? parentOf(shardId) : known;
    return shard == null ? shardId > highestId() : groupOf(shard).replicaOf(peerId) != null;
  }

  /** A shard whose pending split or merge makes another; null when there is none. */
  @Nullable Shard parentOf(long newShardId) {
    for (Shard shard : splitting()) {
      if (shard.split() != null && shard.split().newShardId() == newShardId) {
        return shard;
      }
    }
    for (Merge merge : merges()) {
      if (merge.newShardId() == newShardId) {
        return byId(merge.left());
      }
    }
    return null;
  }

  /** Whether a pending handover or merge needs a group to stay on its nodes. */
  boolean isTied(long group) {
    return handovers().stream().anyMatch(handover -> handover.involves(group))
        || merges().stream()
            .flatMap(merge -> Stream.of(merge.left(), merge.right()))
            .anyMatch(shardId -> Require.shard(this, shardId).groupNumber() == group);
  }

  /** No data group is added beyond this many. */
  int groupLimit() {
    return Math.max(MAX_GROUPS, MAX_GROUPS_PER_NODE * nodes().size());
  }

  Members members() {
    return members;
  }

  Grouping grouping() {
    return grouping;
  }

  /** Another version of this map, with some shards changed or removed; see {@link MapEditor}. */
  ShardMap edited(
      long newVersion,
      Members newMembers,
      Grouping newGrouping,
      Collection<Shard> changed,
      Collection<Long> removed) {
    return new ShardMap(
        newVersion, clusterId, shards.with(changed, removed), newMembers, newGrouping, changed);
  }

  private ShardMap with(long newVersion, Members newMembers) {
    return edited(newVersion, newMembers, grouping, List.of(), List.of());
  }

  /** Whether a peer's node was taken out of the cluster. */
  public boolean hasForgotten(String peerId) {
    return members.forgottenPeers().contains(peerId);
  }

  /** How often the cluster was rebuilt from surviving disks. */
  public int recoveries() {
    return members.recoveries();
  }

  /** Replicas that each group gets back after a recovery; 0 once all have them. */
  public int regrowTo() {
    return members.regrowTo();
  }

  /** The next version, in which no group has to grow. */
  ShardMap regrown() {
    return with(version + 1, members.regrown());
  }

  /** A copy of this version with the nodes at other addresses. */
  ShardMap readdressed(List<NodeInfo> moved) {
    return with(version, members.withNodes(moved));
  }

  /** The next version, without a node. */
  ShardMap without(NodeInfo node) {
    return with(version + 1, members.without(node));
  }

  /** Converts it to protobuf. */
  public io.silkkv.v1.ShardMap toProto() {
    io.silkkv.v1.ShardMap.Builder message =
        members
            .toProto()
            .setVersion(version)
            .setClusterId(UuidBytes.of(clusterId))
            .setMeta(meta().toProto());
    shards().forEach(shard -> message.addShards(shard.toProto()));
    return message.setGrouping(grouping.toProto()).setHolds(grouping.holds().toProto()).build();
  }

  /**
   * Converts it from protobuf.
   *
   * @throws IllegalArgumentException naming the first fault when it is not a valid map
   */
  public static ShardMap fromProto(io.silkkv.v1.ShardMap message) {
    UUID clusterId = UuidBytes.parse("cluster id", message.getClusterId());
    ShardIndex shards =
        ShardIndex.of(
            Shard.fromProto(message.getMeta()),
            message.getShardsList().stream().map(Shard::fromProto).toList());
    // A map from before automatic placement, or from a recovery, does not say who placed what.
    ManualPlacements holds =
        message.hasHolds()
            ? ManualPlacements.fromProto(message.getHolds())
            : ManualPlacements.inherited(shards);
    return of(
        message.getVersion(),
        clusterId,
        shards,
        Members.fromProto(message),
        Grouping.fromProto(message.getGrouping(), holds));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ShardMap map
        && version == map.version
        && clusterId.equals(map.clusterId)
        && members.equals(map.members)
        && meta().equals(map.meta())
        && shards().equals(map.shards())
        && grouping.equals(map.grouping);
  }

  @Override
  public int hashCode() {
    return 31 * clusterId.hashCode() + Long.hashCode(version);
  }

  @Override
  public String toString() {
    return "shard map version " + version + " of cluster " + clusterId + ": " + shards();
  }

  private void checkReplicas(String kind, long id, Replicated replicated) {
    for (ReplicaRef replica : replicated.replicas()) {
      if (!nodesById.containsKey(replica.nodeId())) {
        throw new IllegalArgumentException(
            kind
                + " "
                + id
                + " has a replica on node '"
                + replica.nodeId()
                + "', which is not in the map; it has "
                + nodesById.keySet());
      }
    }
  }
}
