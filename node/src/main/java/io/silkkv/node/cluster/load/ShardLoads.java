package io.silkkv.node.cluster.load;

import com.google.protobuf.ByteString;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.WriteRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Counts the calls that this node serves, by shard. A split starts the count anew. Thread-safe. */
public final class ShardLoads {
  private record Counted(long rangeVersion, ShardLoad load) {}

  /** By shard id; no more than the map has shards. */
  private final Map<Long, Counted> loads = new ConcurrentHashMap<>();

  private final HotKeys hotKeys = new HotKeys();

  /** A read, with its first key. */
  public void read(Shard shard, ByteString key) {
    called(shard, of(shard).read(() -> Stream.of(key)), key);
  }

  /** A read of one key or more. */
  public void read(Shard shard, List<ByteString> keys) {
    called(shard, of(shard).read(keys::stream), keys.get(0));
  }

  /** A write of one key or more. */
  public void written(Shard shard, WriteRequest write) {
    called(shard, of(shard).written(() -> Routing.keys(write)), Routing.homeKey(write));
  }

  /** Only nodes call the meta shard, and its keys mean nothing to an application. */
  private void called(Shard shard, long serial, ByteString key) {
    if (shard.shardId() != ShardMap.META_SHARD_ID) {
      hotKeys.called(serial, key);
    }
  }

  public HotKeys hotKeys() {
    return hotKeys;
  }

  ShardLoad of(Shard shard) {
    long version = shard.epoch().rangeVersion();
    Counted known = loads.get(shard.shardId());
    if (known == null || known.rangeVersion < version) {
      // Of two threads that get here, one loses a call.
      known = new Counted(version, new ShardLoad());
      loads.put(shard.shardId(), known);
    }
    return known.load;
  }

  /** Forgets the shards that a map has retired. */
  public void retain(ShardMap map) {
    loads.keySet().removeIf(shardId -> shardId <= map.highestId() && map.byId(shardId) == null);
  }
}
