package io.silkkv.router;

import com.google.protobuf.ByteString;
import io.silkkv.router.ReplicaRef.Role;
import io.silkkv.router.Shard.Split;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Makes two shards of one, as functions from a shard map to the next. First the map says what is
 * wanted; the leader of the shard puts the split into its log, where every replica makes the new
 * shard's out of its own; when the new shard has a leader, the map routes to it:
 *
 * <pre>
 * plan    2 [a, z)  split at m, new shard 7     ──Raft──> groups 2 and 7
 * done    2 [a, m)                              7 [m, z)
 * </pre>
 */
public final class Splitting {
  private Splitting() {}

  /**
   * A shard is to be split.
   *
   * @param at first key of the new shard
   * @return the same map when exactly that is under way
   * @throws IllegalArgumentException with what is wrong and what would be right
   */
  public static ShardMap plan(ShardMap map, long shardId, ByteString at) {
    Shard known = map.byId(shardId);
    if (known != null && known.split() != null && known.split().at().equals(at)) {
      return map;
    }
    Shard shard = Membership.calm(map, shardId);
    if (shardId == ShardMap.META_SHARD_ID) {
      throw new IllegalArgumentException(
          "shard " + shardId + " holds the cluster's own data and cannot be split");
    }
    if (!shard.contains(at) || at.equals(shard.start())) {
      throw new IllegalArgumentException(
          "shard "
              + shardId
              + " cannot be split at "
              + KeyText.show(at)
              + ": name a key behind its first, "
              + KeyText.show(shard.start())
              + ", and before its end, "
              + KeyText.show(shard.end()));
    }
    Split split = new Split(at, unusedId(map));
    return map.changed(
        map.nodes(), each -> each.shardId() == shardId ? each.withSplit(split) : each);
  }

  /** Shards do not go away, so the highest id tells which were used. */
  private static long unusedId(ShardMap map) {
    long highest = 0;
    for (Shard shard : map.all()) {
      Split split = shard.split();
      highest =
          Math.max(
              highest,
              split == null ? shard.shardId() : Math.max(shard.shardId(), split.newShardId()));
    }
    return highest + 1;
  }

  /**
   * The new shard has a leader: from now on it holds its keys.
   *
   * @param voters peer ids of the new shard's Raft group. Replicas of the old shard that are not
   *     among them, because their disk was lost meanwhile, are to be added
   * @return the same map when the shard is not being split
   */
  public static ShardMap done(ShardMap map, long shardId, Set<String> voters) {
    Shard shard = map.byId(shardId);
    if (shard == null || shard.split() == null) {
      return map;
    }
    Split split = shard.split();
    ShardEpoch epoch =
        new ShardEpoch(shard.epoch().rangeVersion() + 1, shard.epoch().membershipVersion());
    List<Shard> shards = new ArrayList<>();
    for (Shard each : map.shards()) {
      if (each.shardId() != shardId) {
        shards.add(each);
        continue;
      }
      shards.add(
          new Shard(shardId, shard.start(), split.at(), epoch, shard.replicas(), shard.groupId()));
      shards.add(
          new Shard(
              split.newShardId(),
              split.at(),
              shard.end(),
              epoch,
              replicas(shard, voters),
              ShardMap.groupId(map.clusterId(), split.newShardId())));
    }
    return map.withShards(shards);
  }

  private static List<ReplicaRef> replicas(Shard parent, Set<String> voters) {
    List<ReplicaRef> replicas = new ArrayList<>();
    for (ReplicaRef replica : parent.replicas()) {
      boolean votes = voters.contains(replica.peerId());
      if (replica.role() != Role.LEAVING) {
        Role role = votes ? Role.VOTER : Role.LEARNER;
        replicas.add(new ReplicaRef(replica.nodeId(), replica.peerId(), role));
      } else if (votes) {
        replicas.add(replica);
      }
    }
    return replicas;
  }
}
