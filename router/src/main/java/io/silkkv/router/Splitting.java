package io.silkkv.router;

import com.google.protobuf.ByteString;
import io.silkkv.router.Shard.Split;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes two shards of one, as functions from a shard map to the next. First the map says what is
 * wanted; the leader of the shard puts the split into its log, where every replica makes the new
 * shard's out of its own; when the leader holds the new shard, the map routes to it:
 *
 * <pre>
 * plan    2 [a, z)  split at m, new shard 7     ──Raft──> shards 2 and 7
 * done    2 [a, m)                              7 [m, z)
 * </pre>
 *
 * <p>The new shard stays in the group.
 */
public final class Splitting {
  private Splitting() {}

  /**
   * An operator wants a shard split. The boundary counts as manual; see {@link ManualPlacements}.
   *
   * @param at first key of the new shard
   * @return the same map when an operator has made that split already, or under way
   * @throws IllegalArgumentException with what is wrong and what would be right
   */
  public static ShardMap plan(ShardMap map, long shardId, ByteString at) {
    return plan(map, shardId, at, List.of(), true);
  }

  /**
   * Plans that split and further ones in one version of the map.
   *
   * @param alsoAt left out unless their shards are at rest, and not split by an earlier key
   * @param kept whether the boundaries count as manual
   */
  public static ShardMap plan(
      ShardMap map, long shardId, ByteString at, List<ByteString> alsoAt, boolean kept) {
    Shard known = map.byId(shardId);
    if (known != null && known.split() != null && known.split().at().equals(at)) {
      return kept ? ManualPlacements.keepCut(map, known.split().newShardId()) : map;
    }
    if (known != null && at.equals(known.end()) && map.merge(shardId) == null) {
      return kept ? ManualPlacements.keepCut(map, map.find(at).shardId()) : map;
    }
    Shard shard = Require.dataShardAtRest(map, shardId, "split");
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
    MapEditor next = new MapEditor(map);
    Map<Long, ByteString> cuts = new LinkedHashMap<>(Map.of(shardId, at));
    for (ByteString key : alsoAt) {
      Shard other = map.find(key);
      if (map.atRest(other.shardId()) && !key.equals(other.start())) {
        cuts.putIfAbsent(other.shardId(), key);
      }
    }
    cuts.forEach((parent, key) -> {
      long child = next.split(parent, key);
      if (kept) {
        next.keptCuts.add(child);
      }
    });
    return Require.withinLimits(next.finish());
  }

  /**
   * The new shard has a leader: from now on it holds its keys.
   *
   * @return the same map when the shard is not being split
   */
  public static ShardMap done(ShardMap map, long shardId) {
    Shard shard = map.byId(shardId);
    if (shard == null || shard.split() == null) {
      return map;
    }
    Split split = shard.split();
    ShardEpoch epoch =
        new ShardEpoch(shard.epoch().rangeVersion() + 1, shard.epoch().membershipVersion());
    Shard child =
        new Shard(
            split.newShardId(), split.at(), shard.end(), epoch, shard.replicas(), shard.groupId());
    MapEditor next = new MapEditor(map);

    next.put(
        new Shard(shardId, shard.start(), split.at(), epoch, shard.replicas(), shard.groupId()));
    next.put(child);
    next.inherit(shardId, child.shardId());
    return next.finish();
  }
}
