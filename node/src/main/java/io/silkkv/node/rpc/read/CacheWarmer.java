package io.silkkv.node.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.EngineException;
import io.silkkv.node.rpc.call.PendingCall;
import io.silkkv.node.rpc.route.Forwarder;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Prepares the target of a leader transfer, while the old leader still serves: the target reads the
 * keys that were read here lately. That fills its block cache. These are ordinary follower reads,
 * so they also wait until it has applied the log, and every release answers them. Shards that are
 * all in memtables have nothing to warm. Thread-safe.
 */
public record CacheWarmer(
    RecentReads recent,
    ShardMapHolder maps,
    ReplicaDirectory replicas,
    Forwarder forwarder,
    LongSupplier nanoTime) {
  /** How long a transfer waits for it. Short, because the reason may be a slow leader. */
  public static final Duration LIMIT = Duration.ofMillis(300);

  private static final int MOST_KEYS = 1_024;

  /** One small call at a time does not hold up the target's other work. */
  private static final int KEYS_PER_CALL = 32;

  /** Never fails: it gives up at the limit, or at the first error. */
  public CompletableFuture<Void> warm(long group, String peerId, Duration limit) {
    ShardMap map = maps.map();
    long deadline = nanoTime.getAsLong() + limit.toNanos();
    CompletableFuture<Void> done = new CompletableFuture<>();
    map.nodes().stream()
        .filter(node -> node.peerId().equals(peerId))
        .findAny()
        .ifPresentOrElse(
            node -> read(keysOf(map, group), node.nodeId(), deadline, done),
            () -> done.complete(null));
    return done;
  }

  private List<ByteString> keysOf(ShardMap map, long group) {
    Set<Long> shards =
        map.shards().stream()
            .filter(shard -> shard.groupNumber() == group)
            .map(Shard::shardId)
            .filter(this::hasTables)
            .collect(Collectors.toSet());
    return recent.of(key -> shards.contains(map.find(key).shardId()), MOST_KEYS);
  }

  private boolean hasTables(long shardId) {
    Replica replica = replicas.replica(shardId);
    try {
      return replica != null
          && replica.engine().stats().levels().stream().anyMatch(level -> level.files() > 0);
    } catch (EngineException unavailable) {
      return false;
    }
  }

  private void read(
      List<ByteString> keys, String nodeId, long deadline, CompletableFuture<Void> done) {
    if (keys.isEmpty()) {
      done.complete(null);
      return;
    }
    int count = Math.min(KEYS_PER_CALL, keys.size());
    var request =
        BatchGetRequest.newBuilder()
            .setHeader(
                RequestHeader.newBuilder().setRead(ReadMode.READ_ANY_REPLICA).setBackground(true))
            .addAllKeys(keys.subList(0, count));
    StreamCall call = StreamCall.newBuilder().setBatchGet(request).build();
    List<ByteString> rest = keys.subList(count, keys.size());
    Consumer<StreamReply.Builder> next =
        reply -> read(reply.hasError() ? List.of() : rest, nodeId, deadline, done);
    forwarder.forwardTo(PendingCall.own(call, nanoTime.getAsLong(), deadline, next), nodeId);
  }
}
