package io.silkkv.node.transaction;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.StreamCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        .thenCompose(
            first -> {
              if (!(first instanceof Answer.Read before)) {
                return CompletableFuture.completedFuture(first);
              }
              return read()
                  .thenCompose(
                      second ->
                          second instanceof Answer.Read after
                                  && !same(before.values(), after.values())
                              ? CompletableFuture.completedFuture(withLocks)
                                  .thenComposeAsync(Supplier::get, calls.loop())
                              : CompletableFuture.completedFuture(second));
            });
  }

  private boolean same(BatchGetResponse before, BatchGetResponse after) {
    for (int i = 0; i < keys.size(); i++) {
      GetResponse value = after.getValues(i);
      if (value.getFound() != before.getValues(i).getFound()
          || value.getVersion() != before.getValues(i).getVersion()
          || (value.getVersion() == 0 && !isUnwritten(keys.get(i)))) {
        return false;
      }
    }
    return true;
  }

  /** A key without a version may have come and gone, unless its whole shard has stood still. */
  private boolean isUnwritten(ByteString key) {
    long shardId = map.find(key).shardId();
    Replica replica = replicas.replica(shardId);
    if (replica == null || !replica.canReadNow()) {
      return false;
    }
    Long now = sequence(shardId);
    Slice end = replica.end();
    return now != null
        && now.equals(sequences.get(shardId))
        && (end == null || Plan.slice(key).compareTo(end) < 0);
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
