package io.silkkv.node.serve.transaction;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.StreamCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads several keys as of one moment. It reads them twice: if none has changed, they all had these
 * values between the two rounds. Otherwise it reads them under shared locks, which costs two log
 * entries, but succeeds however busy the keys are.
 */
final class SnapshotGet {
  private final Calls.ForClient calls;
  private final ShardMap map;
  private final ReplicaDirectory replicas;
  private final List<ByteString> keys;
  private final StreamCall batchGet;

  /** Of the shards on this node, before the first round. */
  private final Map<Long, Long> sequences = new HashMap<>();

  SnapshotGet(
      Calls.ForClient calls, ShardMap map, ReplicaDirectory replicas, List<ByteString> keys) {
    this.calls = calls;
    this.map = map;
    this.replicas = replicas;
    this.keys = keys;
    this.batchGet =
        StreamCall.newBuilder()
            .setBatchGet(BatchGetRequest.newBuilder().setHeader(calls.header()).addAllKeys(keys))
            .build();
  }

  /** Reads each key linearizably. */
  CompletableFuture<Answer> read() {
    return calls.send(batchGet);
  }

  /**
   * @param withLocks asked on the call's event loop when a key may have changed
   */
  CompletableFuture<Answer> run(Supplier<CompletableFuture<Answer>> withLocks) {
    keys.forEach(key -> sequences.computeIfAbsent(map.find(key).shardId(), this::sequence));
    return read()
        .thenCompose(first -> {
          if (!(first instanceof Answer.Read before)) {
            return CompletableFuture.completedFuture(first);
          }
          return read()
              .thenCompose(second ->
                  second instanceof Answer.Read after
                      ? same(before.values(), after.values())
                          .thenCompose(same ->
                              same ? CompletableFuture.completedFuture(second) : onLoop(withLocks))
                      : CompletableFuture.completedFuture(second));
        });
  }

  private CompletableFuture<Answer> onLoop(Supplier<CompletableFuture<Answer>> read) {
    return CompletableFuture.completedFuture(read).thenComposeAsync(Supplier::get, calls.loop());
  }

  private CompletableFuture<Boolean> same(BatchGetResponse before, BatchGetResponse after) {
    Map<Long, List<ByteString>> unversioned = new TreeMap<>();
    for (int i = 0; i < keys.size(); i++) {
      GetResponse value = after.getValues(i);
      if (value.getFound() != before.getValues(i).getFound()
          || value.getVersion() != before.getValues(i).getVersion()) {
        return CompletableFuture.completedFuture(false);
      }
      if (value.getVersion() == 0) {
        ByteString key = keys.get(i);
        unversioned.computeIfAbsent(map.find(key).shardId(), id -> new ArrayList<>()).add(key);
      }
    }
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (Map.Entry<Long, List<ByteString>> shard : unversioned.entrySet()) {
      all = all.thenCombine(areUnwritten(shard.getKey(), shard.getValue()), Boolean::logicalAnd);
    }
    return all;
  }

  /**
   * A key without a version may have come and gone, unless its whole shard has stood still. Only a
   * confirmed leader can tell that.
   */
  private CompletableFuture<Boolean> areUnwritten(long shardId, List<ByteString> unversioned) {
    Replica replica = replicas.replica(shardId);
    if (replica == null || !hasStoodStill(shardId)) {
      return CompletableFuture.completedFuture(false);
    }
    return replica
        .readBarrier(calls.loop())
        .handle((confirmed, failure) ->
            failure == null && hasStoodStill(shardId) && owns(replica, unversioned));
  }

  private boolean hasStoodStill(long shardId) {
    Long now = sequence(shardId);
    return now != null && now.equals(sequences.get(shardId));
  }

  private static boolean owns(Replica replica, List<ByteString> some) {
    Slice end = replica.end();
    return end == null
        || some.stream().allMatch(key -> TransactionPlan.slice(key).compareTo(end) < 0);
  }

  private @Nullable Long sequence(long shardId) {
    Replica replica = replicas.replica(shardId);
    try {
      return replica == null ? null : replica.engine().applied().sequence();
    } catch (EngineClosedException replaced) {
      return null;
    }
  }
}
