package io.silkkv.node.cluster.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetFiguresRequest;
import io.silkkv.v1.ReplicaFigures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures this node's replicas when the coordinator asks: the load of each, and the size of those
 * that it leads. May read index blocks, which waits for the I/O scheduler. Thread-safe.
 */
public final class LoadSampler {
  private static final Logger LOG = LoggerFactory.getLogger(LoadSampler.class);
  private static final int KEYS_BY_SIZE = 31;

  /** Of the keys in one answer. Further shards get theirs once these are split. */
  private static final int MAX_KEY_BYTES = 2 << 20;

  /** The load of a shard may be spread over this many replicas. */
  private static final int MAX_READERS = 8;

  /** A shard that stays too large is surveyed again when its size has changed by this fraction. */
  private static final int RESURVEY_DIVISOR = 16;

  private record Spread(long rangeVersion, long bytes, List<ByteString> keys) {}

  private final ReplicaDirectory replicas;
  private final ShardLoads loads;
  private final LongSupplier nanoTime;
  private final ReentrantLock surveying = new ReentrantLock();

  /** Written under the lock. */
  private volatile List<ReplicaFigures> latest = List.of();

  @GuardedBy("surveying")
  private long polledAt;

  /** By shard id, of the shards that the last survey found too large. */
  @GuardedBy("surveying")
  private Map<Long, Spread> spreads = Map.of();

  public LoadSampler(ReplicaDirectory replicas, ShardLoads loads, LongSupplier nanoTime) {
    this.replicas = replicas;
    this.loads = loads;
    this.nanoTime = nanoTime;
    this.polledAt = nanoTime.getAsLong();
  }

  /**
   * The statistics of the data shards that are here. While a survey runs, other callers get the
   * result of the previous one, so that a busy disk holds up only one thread.
   */
  public List<ReplicaFigures> survey(ShardMap map, GetFiguresRequest request) {
    if (surveying.tryLock()) {
      try {
        latest = List.copyOf(measureAll(map, request));
      } finally {
        surveying.unlock();
      }
    }
    return latest;
  }

  @GuardedBy("surveying")
  private List<ReplicaFigures> measureAll(ShardMap map, GetFiguresRequest request) {
    long now = nanoTime.getAsLong();
    double seconds = Math.max(1, now - polledAt) / 1e9;
    polledAt = now;
    double busy =
        request.getKeysFromCallsPerSecond() > 0
            ? request.getKeysFromCallsPerSecond() / MAX_READERS
            : Double.POSITIVE_INFINITY;
    Map<Long, Spread> large = new HashMap<>();
    List<ReplicaFigures> all = new ArrayList<>();
    long keyBytes = 0;
    for (Shard shard : map.shards()) {
      Replica replica = replicas.replica(shard.shardId());
      if (replica == null) {
        continue;
      }
      ShardLoad load = loads.of(shard);
      load.poll(seconds, Math.max(1, request.getWindowMillis()) / 1e3, busy);
      ReplicaFigures.Builder statistics =
          ReplicaFigures.newBuilder()
              .setShardId(shard.shardId())
              .setRangeVersion(shard.epoch().rangeVersion())
              .setReadsPerSecond(load.readsPerSecond())
              .setWritesPerSecond(load.writesPerSecond());
      boolean keyBudget = keyBytes < MAX_KEY_BYTES;
      if (replica.leads()) {
        measure(replica, shard, keyBudget ? request.getKeysFromBytes() : 0, statistics, large);
      }
      if (keyBudget) {
        statistics.addAllKeysByLoad(load.keys());
      }
      keyBytes += bytes(statistics.getKeysBySizeList()) + bytes(statistics.getKeysByLoadList());
      all.add(statistics.build());
    }
    spreads = large;
    return all;
  }

  @GuardedBy("surveying")
  private void measure(
      Replica replica,
      Shard shard,
      long keysFromBytes,
      ReplicaFigures.Builder statistics,
      Map<Long, Spread> large) {
    Slice start = Slice.wrap(shard.start().toByteArray());
    Slice end =
        Slice.wrap(Objects.requireNonNullElse(shard.end(), Limits.BEHIND_ALL_KEYS).toByteArray());
    try {
      long bytes = replica.engine().bytesIn(start, end);
      statistics.setBytes(bytes);
      if (keysFromBytes == 0 || bytes < keysFromBytes) {
        return;
      }
      Spread spread = spreads.get(shard.shardId());
      if (spread == null
          || spread.rangeVersion != statistics.getRangeVersion()
          || Math.abs(bytes - spread.bytes) > bytes / RESURVEY_DIVISOR) {
        List<ByteString> keys =
            replica.engine().keysBySize(start, end, KEYS_BY_SIZE).stream()
                .map(key -> ByteString.copyFrom(key.toByteArray()))
                .toList();
        spread = new Spread(statistics.getRangeVersion(), bytes, keys);
      }
      large.put(shard.shardId(), spread);
      statistics.addAllKeysBySize(spread.keys);
    } catch (EngineException e) {
      // It is being replaced, or is damaged. Reads and the scrub report that.
      LOG.debug("shard {} cannot be measured", shard.shardId(), e);
    }
  }

  private static long bytes(List<ByteString> keys) {
    return keys.stream().mapToLong(ByteString::size).sum();
  }
}
