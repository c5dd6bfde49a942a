package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.PeerCacheGrpc;
import io.silkkv.v1.WarmRequest;
import io.silkkv.v1.WarmResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Keeps the hot blocks of leaders in the caches of their followers, where the next leader finds
 * them. Replicas have different files, so keys travel: a leader sends its {@link RecentReads} to
 * the nodes that have the shard, and their engines {@linkplain
 * io.silkkv.engine.api.StorageEngine#warm warm} them. Nothing is sent twice, because a hot key is
 * read again. Thread-safe; never waits.
 */
public final class CacheMirror extends PeerCacheGrpc.PeerCacheImplBase {
  /** Between two calls of {@link #send}. */
  public static final Duration PERIOD = Duration.ofSeconds(1);

  private final String nodeId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final BiConsumer<String, WarmRequest> peers;
  private final RecentReads recent = new RecentReads();

  /**
   * @param peers sends a request to the node of that id, and does not wait
   */
  public CacheMirror(
      String nodeId,
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      BiConsumer<String, WarmRequest> peers) {
    this.nodeId = nodeId;
    this.maps = maps;
    this.replicas = replicas;
    this.peers = peers;
  }

  /** Where gets leave their keys. */
  public RecentReads recent() {
    return recent;
  }

  /** Sends the keys since the last call, in one request to each follower's node. */
  public void send() {
    Map<String, WarmRequest.Builder> requests = new TreeMap<>();
    for (Map.Entry<Long, Set<ByteString>> read : recent.take().entrySet()) {
      WarmRequest.Shard keys =
          WarmRequest.Shard.newBuilder()
              .setShardId(read.getKey())
              .addAllKeys(read.getValue())
              .build();
      for (String follower : followers(read.getKey())) {
        requests.computeIfAbsent(follower, node -> WarmRequest.newBuilder()).addShards(keys);
      }
    }
    requests.forEach((node, request) -> peers.accept(node, request.build()));
  }

  /** The nodes that might lead a data shard after this one; none unless it leads now. */
  private List<String> followers(long shardId) {
    ShardMap map = maps.map();
    Shard shard = map.byId(shardId);
    Replica own = replicas.replica(shardId);
    if (shardId == ShardMap.META_SHARD_ID || shard == null || own == null || !own.leads()) {
      return List.of();
    }
    return map.groupOf(shard).staying().stream()
        .map(ReplicaRef::nodeId)
        .filter(node -> !node.equals(nodeId))
        .toList();
  }

  @Override
  public void warm(WarmRequest request, StreamObserver<WarmResponse> out) {
    for (WarmRequest.Shard shard : request.getShardsList()) {
      Replica replica = replicas.replica(shard.getShardId());
      if (replica != null) {
        replica.engine().warm(shard.getKeysList().stream().map(ByteStrings::slice).toList());
      }
    }
    out.onNext(WarmResponse.getDefaultInstance());
    out.onCompleted();
  }
}
