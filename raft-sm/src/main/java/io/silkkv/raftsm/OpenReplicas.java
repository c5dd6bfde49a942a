package io.silkkv.raftsm;

import io.silkkv.raftsm.expiry.Timekeeper;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.ShardSetEntry;
import io.silkkv.raftsm.shard.ReplicaStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The open groups of a node, and a replica for each shard in their shard sets. Thread-safe. */
final class OpenReplicas {
  private static final long GONE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Timekeeper.Environment time;
  private final LongSupplier nanoTime;

  // Changed under the monitor, which is a leaf; read without it.
  private final Map<Long, GroupReplica> groups = new ConcurrentHashMap<>();
  private final Map<Long, ShardReplica> shards = new ConcurrentHashMap<>();

  /** Replicas that are gone, for as long as reads may wait in them. */
  private final Queue<Gone> gone = new ConcurrentLinkedQueue<>();

  private record Gone(ShardReplica replica, long since) {}

  private record Home(GroupReplica group, ShardSetEntry listed, ReplicaStore store) {}

  OpenReplicas(Timekeeper.Environment time) {
    this.time = time;
    this.nanoTime = time.nanoTime();
  }

  @Nullable GroupReplica group(long number) {
    return groups.get(number);
  }

  List<GroupReplica> groups() {
    return List.copyOf(groups.values());
  }

  @Nullable ShardReplica shard(long shardId) {
    return shards.get(shardId);
  }

  List<ShardReplica> shards() {
    return List.copyOf(shards.values());
  }

  synchronized void add(GroupReplica group) {
    groups.put(group.number(), group);
    followShardSets();
  }

  synchronized void remove(long number) {
    groups.remove(number);
    followShardSets();
  }

  /** A shard in several shard sets belongs to the group that took it last. */
  synchronized void followShardSets() {
    Map<Long, Home> homes = new HashMap<>();
    for (GroupReplica group : groups.values()) {
      GroupState state = group.hosted().state();
      for (ShardSetEntry listed : state.shardSet().entries()) {
        ReplicaStore store = state.stores().find(listed.shardId());
        if (store != null) {
          homes.merge(
              listed.shardId(),
              new Home(group, listed, store),
              (one, other) -> one.listed().since() >= other.listed().since() ? one : other);
        }
      }
    }
    homes.forEach((shardId, home) ->
        shards
            .computeIfAbsent(shardId, id -> new ShardReplica(home.store(), home.group(), time))
            .moveTo(home.group()));
    for (ShardReplica replica : shards()) {
      if (!homes.containsKey(replica.shardId())) {
        shards.remove(replica.shardId());
        gone.add(new Gone(replica, nanoTime.getAsLong()));
      }
    }
  }

  /** Gives up reads that have waited too long. Call every 100 ms or so. */
  void tick() {
    shards.values().forEach(replica -> replica.reads().tick());
    gone.forEach(each -> each.replica().reads().tick());
    gone.removeIf(each -> nanoTime.getAsLong() - each.since() > GONE_NANOS);
  }
}
