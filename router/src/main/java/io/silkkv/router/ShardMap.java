package io.silkkv.router;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  /** No data group is added beyond this many. */
  public static final int MAX_GROUPS = 256;

  /** No shard is added beyond this size. It is half a value, so replicas and nodes still fit. */
  static final int MAX_BYTES = 1 << 20;

  /** Peer ids of forgotten nodes that a map keeps; the oldest go first. */
  public static final int FORGOTTEN_PEERS = 1_024;

  private final long version;
  private final UUID clusterId;
  private final Shard meta;
  private final List<Shard> shards;
  private final List<NodeInfo> nodes;
  private final int featureLevel;
  private final List<String> forgottenPeers;
  private final int recoveries;
  private final int regrowTo;
  private final Map<Long, Shard> shardsById;
  private final Map<String, NodeInfo> nodesById;
  private final Grouping grouping;
  private final Map<Long, Group> groupsByNumber;
  private final Map<Long, List<Shard>> shardsByGroup;
  private final List<Shard> splitting;

  /** The nodes, what they all understand, and who may not join again. */
  private record Members(
      List<NodeInfo> nodes,
      int featureLevel,
      List<String> forgottenPeers,
      int recoveries,
      int regrowTo) {}

  /**
   * A map of the given parts.
   *
   * @param version grows with every change; at least 1
   * @param shards the data shards, in key order, without gaps or overlaps
   * @throws IllegalArgumentException naming the first fault
   */
  public ShardMap(
      long version, UUID clusterId, Shard meta, List<Shard> shards, List<NodeInfo> nodes) {
    this(version, clusterId, meta, shards, new Members(nodes, 0, List.of(), 0, 0), Grouping.NONE);
  }

  private ShardMap(
      long version,
      UUID clusterId,
      Shard meta,
      List<Shard> shards,
      Members members,
      Grouping stored) {
    if (version < 1) {
      throw new IllegalArgumentException("a shard map's version starts at 1 but is " + version);
    }
    if (meta.shardId() != META_SHARD_ID) {
      throw new IllegalArgumentException(
          "the meta shard must be shard " + META_SHARD_ID + " but is shard " + meta.shardId());
    }
    this.version = version;
    this.clusterId = clusterId;
    this.meta = meta;
    this.shards = List.copyOf(shards);
    this.nodes = List.copyOf(members.nodes());
    this.featureLevel = members.featureLevel();
    this.forgottenPeers = List.copyOf(members.forgottenPeers());
    this.recoveries = members.recoveries();
    this.regrowTo = members.regrowTo();
    this.nodesById = indexNodes(this.nodes);
    this.shardsById = indexShards(meta, this.shards);
    checkCoverage(this.shards);
    for (Shard shard : shardsById.values()) {
      checkReplicas("shard", shard.shardId(), shard);
    }
    List<Shard> all = all();
    this.grouping = (allows(Feature.SHARED_GROUPS) ? stored : Grouping.NONE).covering(all);
    this.groupsByNumber =
        grouping.groups().stream().collect(Collectors.toMap(Group::number, group -> group));
    this.shardsByGroup =
        all.stream()
            .collect(Collectors.groupingBy(Shard::groupNumber, Collectors.toUnmodifiableList()));
    this.splitting = all.stream().filter(shard -> shard.split() != null).toList();
    for (Group group : grouping.groups()) {
      checkReplicas("group", group.number(), group);
    }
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
    return first(clusterId, nodes, splitPoints, splitPoints.size() + 1);
  }

  /**
   * The first map of a new cluster whose shards share groups. Each group carries a run of adjacent
   * shards, and has the number of the first. The map starts with {@link Feature#SHARED_GROUPS} only
   * if a group is shared.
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
        first(clusterId, nodes, splitPoints, Math.min(groups, splitPoints.size() + 1)));
  }

  private static ShardMap first(
      UUID clusterId, List<NodeInfo> nodes, List<ByteString> splitPoints, int groups) {
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("a cluster needs at least one node");
    }
    SplitPoints.check(splitPoints);
    List<Shard> shards = new ArrayList<>();
    int count = splitPoints.size() + 1;
    boolean shared = groups < count;
    for (int group = 0; group < groups; group++) {
      // Few groups start far apart, so that they reach all nodes.
      List<ReplicaRef> replicas =
          placed(nodes, shared && groups < nodes.size() ? group * nodes.size() / groups : group);
      UUID groupId = groupId(clusterId, META_SHARD_ID + 1 + shards.size());
      for (int i = shards.size(); i < (group + 1L) * count / groups; i++) {
        ByteString start = i == 0 ? ByteString.EMPTY : splitPoints.get(i - 1);
        ByteString end = i == splitPoints.size() ? null : splitPoints.get(i);
        shards.add(
            new Shard(META_SHARD_ID + 1 + i, start, end, ShardEpoch.FIRST, replicas, groupId));
      }
    }
    UUID metaGroup = groupId(clusterId, META_SHARD_ID);
    Shard meta =
        new Shard(
            META_SHARD_ID, ByteString.EMPTY, null, ShardEpoch.FIRST, placed(nodes, 0), metaGroup);
    Members members =
        new Members(nodes, shared ? Feature.SHARED_GROUPS.level() : 0, List.of(), 0, 0);
    return new ShardMap(1, clusterId, meta, shards, members, Grouping.NONE);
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

  /** The meta shard; its keys are not part of the clients' key space. */
  public Shard meta() {
    return meta;
  }

  /** The data shards in key order. */
  public List<Shard> shards() {
    return shards;
  }

  /** The nodes, in the order in which they were given. */
  public List<NodeInfo> nodes() {
    return nodes;
  }

  /** What all nodes understand; only grows. */
  public int featureLevel() {
    return featureLevel;
  }

  /** Whether all nodes understand a feature. */
  public boolean allows(Feature feature) {
    return featureLevel >= feature.level();
  }

  /** The next version, with a higher feature level; this map when the level is not higher. */
  public ShardMap withFeatureLevel(int level) {
    return level <= featureLevel
        ? this
        : new ShardMap(
            version + 1,
            clusterId,
            meta,
            shards,
            new Members(nodes, level, forgottenPeers, recoveries, regrowTo),
            grouping);
  }

  /** The data shard of a key. */
  public Shard find(ByteString key) {
    return shards.get(indexOf(key));
  }

  /**
   * The data shards that hold a part of {@code [start, end)}, in key order; a null or empty end is
   * no bound. An empty range has none.
   */
  public List<Shard> overlapping(ByteString start, @Nullable ByteString end) {
    if (!KeyOrder.isBefore(start, end)) {
      return List.of();
    }
    int from = indexOf(start);
    int to = from + 1;
    while (to < shards.size() && KeyOrder.isBefore(shards.get(to).start(), end)) {
      to++;
    }
    return shards.subList(from, to);
  }

  /** The data shard that holds the keys just before an end; a null or empty end is no bound. */
  public Shard findBefore(@Nullable ByteString end) {
    if (end == null || end.isEmpty()) {
      return shards.get(shards.size() - 1);
    }
    int index = indexOf(end);
    return index > 0 && shards.get(index).start().equals(end)
        ? shards.get(index - 1)
        : shards.get(index);
  }

  /** A data shard or the meta shard by its id; null when there is none. */
  public @Nullable Shard byId(long shardId) {
    return shardsById.get(shardId);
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
    List<Shard> added = new ArrayList<>(current);
    added.sort(Comparator.comparing(Shard::start, KeyOrder::compare));
    List<Shard> merged = new ArrayList<>(added);
    for (Shard old : shards) {
      boolean replaced = false;
      for (Shard shard : added) {
        if (shard.overlaps(old.start(), old.end())) {
          replaced = true;
          if (shard.shardId() == old.shardId() && !shard.epoch().isAtLeast(old.epoch())) {
            return null;
          }
        }
      }
      if (!replaced) {
        merged.add(old);
      }
    }
    merged.sort(Comparator.comparing(Shard::start, KeyOrder::compare));
    try {
      return new ShardMap(
          version,
          clusterId,
          meta,
          merged,
          new Members(nodes, featureLevel, forgottenPeers, recoveries, regrowTo),
          grouping);
    } catch (IllegalArgumentException partial) {
      // Expected while a split is half known; the caller fetches the whole map.
      return null;
    }
  }

  /** The meta shard and the data shards. */
  public List<Shard> all() {
    List<Shard> all = new ArrayList<>();
    all.add(meta);
    all.addAll(shards);
    return all;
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
    return shardsByGroup.getOrDefault(group, List.of());
  }

  /** The highest number that a shard or a group was ever given. */
  public long highestId() {
    return grouping.highestId();
  }

  /** Whether an operator has put a shard into its group. A change of its replicas ends that. */
  public boolean pinned(long shardId) {
    return grouping.pinned().contains(shardId);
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
    return splitting;
  }

  /** The shards that a group is to split now. Others wait for a handover. */
  public List<Shard> dueSplits(long group) {
    return splitting.stream().filter(shard -> staysIn(group, shard.shardId())).toList();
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
    for (Shard shard : splitting) {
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
        || shardsOf(group).stream().anyMatch(shard -> merge(shard.shardId()) != null);
  }

  Grouping grouping() {
    return grouping;
  }

  /** The next version of this map; see {@link Draft}. */
  ShardMap next(
      Shard newMeta, List<Shard> newShards, List<NodeInfo> newNodes, Grouping newGrouping) {
    Members members = new Members(newNodes, featureLevel, forgottenPeers, recoveries, regrowTo);
    return new ShardMap(version + 1, clusterId, newMeta, newShards, members, newGrouping);
  }

  /** Whether a peer's node was taken out of the cluster. */
  public boolean hasForgotten(String peerId) {
    return forgottenPeers.contains(peerId);
  }

  /** How often the cluster was rebuilt from surviving disks. */
  public int recoveries() {
    return recoveries;
  }

  /** Replicas that each group gets back after a recovery; 0 once all have them. */
  public int regrowTo() {
    return regrowTo;
  }

  /** The next version, in which no group has to grow. */
  ShardMap regrown() {
    Members members = new Members(nodes, featureLevel, forgottenPeers, recoveries, 0);
    return new ShardMap(version + 1, clusterId, meta, shards, members, grouping);
  }

  /** The same version with the nodes at other addresses. */
  ShardMap readdressed(List<NodeInfo> moved) {
    Members members = new Members(moved, featureLevel, forgottenPeers, recoveries, regrowTo);
    return new ShardMap(version, clusterId, meta, shards, members, grouping);
  }

  /** The next version, without a node. */
  ShardMap without(NodeInfo node) {
    List<NodeInfo> others = new ArrayList<>(nodes);
    others.remove(node);
    // A founder's first disk has the node id as its peer id, and may turn up again too.
    List<String> added = Stream.of(node.nodeId(), node.peerId()).distinct().toList();
    List<String> peers = new ArrayList<>(forgottenPeers);
    peers.removeAll(added);
    peers.addAll(added);
    List<String> latest = peers.subList(Math.max(0, peers.size() - FORGOTTEN_PEERS), peers.size());
    return new ShardMap(
        version + 1,
        clusterId,
        meta,
        shards,
        new Members(others, featureLevel, latest, recoveries, regrowTo),
        grouping);
  }

  /** The message form. */
  public io.silkkv.v1.ShardMap toProto() {
    io.silkkv.v1.ShardMap.Builder message =
        io.silkkv.v1.ShardMap.newBuilder()
            .setVersion(version)
            .setFeatureLevel(featureLevel)
            .addAllForgottenPeerIds(forgottenPeers)
            .setRecoveries(recoveries)
            .setRegrowTo(regrowTo)
            .setClusterId(UuidBytes.of(clusterId))
            .setMeta(meta.toProto());
    for (Shard shard : shards) {
      message.addShards(shard.toProto());
    }
    for (NodeInfo node : nodes) {
      message.addNodes(node.toProto());
    }
    if (allows(Feature.SHARED_GROUPS)) {
      message.setGrouping(grouping.toProto());
    }
    return message.build();
  }

  /**
   * Reads the message form.
   *
   * @throws IllegalArgumentException naming the first fault when it is not a valid map
   */
  public static ShardMap fromProto(io.silkkv.v1.ShardMap message) {
    return new ShardMap(
        message.getVersion(),
        UuidBytes.parse("cluster id", message.getClusterId()),
        Shard.fromProto(message.getMeta()),
        message.getShardsList().stream().map(Shard::fromProto).toList(),
        new Members(
            message.getNodesList().stream().map(NodeInfo::fromProto).toList(),
            message.getFeatureLevel(),
            message.getForgottenPeerIdsList(),
            message.getRecoveries(),
            message.getRegrowTo()),
        Grouping.fromProto(message.getGrouping()));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ShardMap map
        && version == map.version
        && featureLevel == map.featureLevel
        && recoveries == map.recoveries
        && regrowTo == map.regrowTo
        && forgottenPeers.equals(map.forgottenPeers)
        && clusterId.equals(map.clusterId)
        && meta.equals(map.meta)
        && shards.equals(map.shards)
        && nodes.equals(map.nodes)
        && grouping.equals(map.grouping);
  }

  @Override
  public int hashCode() {
    return 31 * clusterId.hashCode() + Long.hashCode(version);
  }

  @Override
  public String toString() {
    return "shard map version " + version + " of cluster " + clusterId + ": " + shards;
  }

  /** Index of the last shard whose start is not after the key. */
  private int indexOf(ByteString key) {
    int low = 0;
    int high = shards.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (KeyOrder.compare(shards.get(middle).start(), key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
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

  private static void checkCoverage(List<Shard> shards) {
    if (shards.isEmpty()) {
      throw new IllegalArgumentException("a shard map needs at least one data shard");
    }
    Shard first = shards.get(0);
    if (!first.start().isEmpty()) {
      throw new IllegalArgumentException(
          "no shard holds the keys before " + KeyText.show(first.start()) + ", the first " + first);
    }
    for (int i = 1; i < shards.size(); i++) {
      Shard left = shards.get(i - 1);
      Shard right = shards.get(i);
      ByteString leftEnd = left.end();
      if (leftEnd == null || KeyOrder.compare(leftEnd, right.start()) > 0) {
        throw new IllegalArgumentException(left + " overlaps or follows " + right);
      }
      if (!leftEnd.equals(right.start())) {
        throw new IllegalArgumentException(
            "no shard holds the keys between " + left + " and " + right);
      }
    }
    Shard last = shards.get(shards.size() - 1);
    if (last.end() != null) {
      throw new IllegalArgumentException("no shard holds the keys behind the last " + last);
    }
  }

  private static Map<Long, Shard> indexShards(Shard meta, List<Shard> shards) {
    Map<Long, Shard> index = new HashMap<>();
    index.put(meta.shardId(), meta);
    for (Shard shard : shards) {
      Shard twin = index.put(shard.shardId(), shard);
      if (twin != null) {
        throw new IllegalArgumentException(
            "shard id " + shard.shardId() + " is used twice: " + twin + " and " + shard);
      }
    }
    return index;
  }

  private static Map<String, NodeInfo> indexNodes(List<NodeInfo> nodes) {
    Map<String, NodeInfo> index = new HashMap<>();
    for (NodeInfo node : nodes) {
      NodeInfo twin = index.put(node.nodeId(), node);
      if (twin != null) {
        throw new IllegalArgumentException(
            "node id '"
                + node.nodeId()
                + "' is used twice: "
                + twin.address()
                + " and "
                + node.address());
      }
    }
    return index;
  }

  private static List<ReplicaRef> placed(List<NodeInfo> nodes, int first) {
    List<ReplicaRef> replicas = new ArrayList<>();
    for (int i = 0; i < Math.min(REPLICAS, nodes.size()); i++) {
      String nodeId = nodes.get((first + i) % nodes.size()).nodeId();
      replicas.add(new ReplicaRef(nodeId, nodeId));
    }
    return replicas;
  }
}
