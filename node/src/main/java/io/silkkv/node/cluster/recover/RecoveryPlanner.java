package io.silkkv.node.cluster.recover;

import com.google.protobuf.ByteString;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Group;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardEpoch;
import io.silkkv.router.ShardMap;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.Grouping;
import io.silkkv.v1.ShardCopy;
import io.silkkv.v1.Survivor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the newest copy of every key. Survivors may have stopped before, in and after the same
 * split, merge or handover, so it goes by key ranges and not by shards. Each survivor becomes a new
 * Raft peer, with one new group for its shards. Confined to one call.
 */
final class RecoveryPlanner {
  /** More than lost nodes can be ahead in map versions, epochs or terms, which clients remember. */
  private static final long LEAP = 1_000_000;

  private final List<Survivor> survivors;
  private final String id;
  private final List<ShardMap> newestFirst;
  private final ShardMap before;
  private final long version;
  private final List<SurvivingCopy> copies = new ArrayList<>();
  private final Map<Long, SurvivingCopy> sources = new HashMap<>();

  /** Data groups by node id. */
  private final Map<String, Long> groups = new TreeMap<>();

  private long highestId;

  /**
   * @throws IllegalArgumentException when the reports do not belong together
   */
  static RecoveryPlan plan(Collection<Survivor> reports) {
    return new RecoveryPlanner(reports).plan();
  }

  private RecoveryPlanner(Collection<Survivor> reports) {
    survivors =
        reports.stream().distinct().sorted(Comparator.comparing(Survivor::getNodeId)).toList();
    id = UUID.nameUUIDFromBytes(SurvivorReports.encode(survivors)).toString().substring(0, 8);
    newestFirst =
        survivors.stream()
            .filter(Survivor::hasMap)
            .map(survivor -> ShardMap.fromProto(survivor.getMap()))
            .sorted(Comparator.comparingLong(ShardMap::version).reversed())
            .toList();
    if (newestFirst.isEmpty()) {
      throw new IllegalArgumentException(
          "no survivor has a shard map; name a directory of a node that has served, or restore a backup");
    }
    before = newestFirst.get(0);
    version = before.version() + LEAP;
    highestId = before.highestId();
    for (Survivor survivor : survivors) {
      for (ShardCopy copy : survivor.getCopiesList()) {
        copies.add(new SurvivingCopy(survivor.getNodeId(), copy));
        highestId = Math.max(highestId, Math.max(copy.getShardId(), copy.getGroup()));
      }
    }
  }

  private void check() {
    Set<String> seen = new HashSet<>();
    for (Survivor survivor : survivors) {
      String node = "node " + survivor.getNodeId();
      if (!survivor.getClusterId().equals(before.clusterId().toString())) {
        throw new IllegalArgumentException(
            node
                + " belongs to cluster "
                + survivor.getClusterId()
                + ", others to "
                + before.clusterId()
                + "; name survivors of one cluster");
      }
      if (survivor.hasMap()
          && !survivor.getMap().getFoundingId().equals(before.toProto().getFoundingId())) {
        throw new IllegalArgumentException(
            "the cluster was founded twice, and "
                + node
                + " belongs to another incarnation than others; name survivors of one incarnation");
      }
      if (!seen.add(node)) {
        throw new IllegalArgumentException(
            "there are two different directories or reports of "
                + node
                + "; name only the newer one");
      }
      if (survivor.hasMap()
          ? survivor.getMap().getRecoveries() != before.recoveries()
          : before.hasForgotten(survivor.getPeerId())) {
        throw new IllegalArgumentException(
            node
                + " is from before an earlier recovery, and its data cannot be combined with the others'; leave it out");
      }
    }
    checkLevel(before);
  }

  static void checkLevel(ShardMap map) {
    if (map.featureLevel() > FeatureLevel.CURRENT) {
      throw new IllegalArgumentException(
          "the cluster uses feature level "
              + map.featureLevel()
              + "; recover it with a newer SilkKV");
    }
  }

  private RecoveryPlan plan() {
    check();
    var map = io.silkkv.v1.ShardMap.newBuilder();
    SurvivingCopy metaSource =
        SurvivingCopy.best(copies.stream().filter(RecoveryPlanner::isMeta).toList());
    map.setMeta(shard(ShardMap.META_SHARD_ID, ByteString.EMPTY, null, metaSource).toProto());
    before.shards().forEach(old -> cut(old).forEach(shard -> map.addShards(shard.toProto())));
    survivors.forEach(survivor -> map.addNodes(node(survivor.getNodeId()).toProto()));

    Grouping.Builder grouping =
        Grouping.newBuilder()
            .setHighestId(highestId)
            .addGroups(group(ShardMap.META_SHARD_ID, holder(metaSource)));
    groups.forEach((nodeId, number) -> grouping.addGroups(group(number, nodeId)));
    int replicas =
        before.groups().stream().mapToInt(group -> group.staying().size()).max().orElseThrow();
    map.setVersion(version)
        .setClusterId(UuidBytes.of(before.clusterId()))
        // Every survivor is rewritten by this build.
        .setFeatureLevel(FeatureLevel.CURRENT)
        .setPolicy(before.policy().toProto())
        .setFoundingId(before.toProto().getFoundingId())
        .setRecoveries(before.recoveries() + 1)
        .setRegrowTo(Math.min(ShardMap.REPLICAS, Math.max(replicas, before.regrowTo())))
        .addAllForgottenPeerIds(oldPeers())
        .setGrouping(grouping);
    long sequence =
        copies.stream().mapToLong(source -> source.copy().getSequence()).max().orElse(0);
    return new RecoveryPlan(
        id, survivors, before, ShardMap.fromProto(map.build()), Map.copyOf(sources), sequence);
  }

  /** One shard for each run of keys with the same source. The first keeps the id. */
  private List<Shard> cut(Shard old) {
    List<SurvivingCopy> near =
        copies.stream()
            .filter(source ->
                !isMeta(source) && old.overlaps(source.copy().getStart(), source.copy().getEnd()))
            .toList();
    List<ByteString> bounds =
        near.stream()
            .flatMap(source -> Stream.of(source.copy().getStart(), source.copy().getEnd()))
            .filter(key -> old.contains(key) && !key.equals(Limits.BEHIND_ALL_KEYS))
            .sorted(KeyOrder::compare)
            .toList();
    List<Shard> shards = new ArrayList<>();
    long shardId = old.shardId();
    ByteString start = old.start();
    SurvivingCopy source = best(near, start);
    for (ByteString bound : bounds) {
      SurvivingCopy next = best(near, bound);
      if (!Objects.equals(next, source)) {
        shards.add(shard(shardId, start, bound, source));
        shardId = ++highestId;
        start = bound;
        source = next;
      }
    }
    shards.add(shard(shardId, start, old.end(), source));
    return shards;
  }

  private static @Nullable SurvivingCopy best(List<SurvivingCopy> near, ByteString key) {
    return SurvivingCopy.best(
        near.stream()
            .filter(
                source -> KeyOrder.inRange(key, source.copy().getStart(), source.copy().getEnd()))
            .toList());
  }

  private static boolean isMeta(SurvivingCopy source) {
    return source.copy().getShardId() == ShardMap.META_SHARD_ID;
  }

  private Shard shard(
      long shardId, ByteString start, @Nullable ByteString end, @Nullable SurvivingCopy source) {
    if (source != null) {
      sources.put(shardId, source);
    }
    String nodeId = holder(source);
    long group =
        shardId == ShardMap.META_SHARD_ID
            ? shardId
            : groups.computeIfAbsent(nodeId, first -> ++highestId);
    // An epoch grows only with the map's version.
    return new Shard(
        shardId,
        start,
        end,
        new ShardEpoch(version, version),
        List.of(replica(nodeId)),
        ShardMap.groupId(before.clusterId(), group));
  }

  private String holder(@Nullable SurvivingCopy source) {
    return source == null ? survivors.get(0).getNodeId() : source.nodeId();
  }

  private io.silkkv.v1.Group group(long number, String nodeId) {
    long termBase = before.groups().stream().mapToLong(Group::termBase).max().orElseThrow();
    return io.silkkv.v1.Group.newBuilder()
        .setNumber(number)
        .addReplicas(replica(nodeId).toProto())
        .setTermBase(termBase + LEAP)
        .build();
  }

  /**
   * Raft refuses what is meant for another peer, so old members get neither votes nor
   * acknowledgements.
   */
  private ReplicaRef replica(String nodeId) {
    return new ReplicaRef(nodeId, nodeId + "-" + id);
  }

  private NodeInfo node(String nodeId) {
    for (ShardMap map : newestFirst) {
      NodeInfo old = map.findNode(nodeId);
      if (old != null) {
        return new NodeInfo(
            nodeId,
            old.address(),
            old.raftAddress(),
            old.httpAddress(),
            replica(nodeId).peerId(),
            false);
      }
    }
    throw new IllegalArgumentException(
        "node " + nodeId + " is no member of the cluster; leave it out");
  }

  private List<String> oldPeers() {
    Set<String> peers = new LinkedHashSet<>(before.toProto().getForgottenPeerIdsList());
    before.nodes().forEach(node -> peers.addAll(List.of(node.nodeId(), node.peerId())));
    survivors.forEach(survivor -> peers.add(survivor.getPeerId()));
    return peers.stream().skip(Math.max(0, peers.size() - ShardMap.FORGOTTEN_PEERS)).toList();
  }
}
