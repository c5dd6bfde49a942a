package io.silkkv.node.cluster.map;

import com.google.protobuf.ByteString;
import io.silkkv.router.MapChanges;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.ShardLeader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/**
 * Reads the shard map for a node without a replica of the meta shard, as most nodes of a large
 * cluster are: it asks the meta leader for the changes. The first read, and any for which no leader
 * answers, gets the whole value from the meta shard. One read at a time.
 */
public final class MapPolling implements MetaReader {
  private final String nodeId;
  private final ShardMapHolder maps;
  private final MetaReader whole;
  private final BiFunction<String, GetShardMapRequest, CompletableFuture<GetShardMapResponse>> ask;

  // Below: written by one read at a time, on the threads that complete it.
  private volatile String leader = "";
  private final AtomicInteger misses = new AtomicInteger();

  /**
   * @param ask calls {@code GetShardMap} at a node, with a deadline
   */
  public MapPolling(
      String nodeId,
      ShardMapHolder maps,
      MetaReader whole,
      BiFunction<String, GetShardMapRequest, CompletableFuture<GetShardMapResponse>> ask) {
    this.nodeId = nodeId;
    this.maps = maps;
    this.whole = whole;
    this.ask = ask;
  }

  @Override
  public CompletableFuture<Optional<ByteString>> read(ByteString mapKey) {
    ShardMap known = maps.recorded();
    if (!maps.readSinceStart() || known.meta().replicaOn(nodeId) != null) {

      return whole.read(mapKey);
    }
    List<ReplicaRef> replicas = known.meta().replicas();
    String asked =
        known.meta().replicaOn(leader) != null
            ? leader
            : replicas.get(Math.floorMod(misses.get(), replicas.size())).nodeId();
    leader = "";
    return ask.apply(asked, MapChanges.request(known).setAsRecorded(true).build())
        .thenApply(response -> fromLeader(asked, known, response))
        .exceptionally(failure -> Optional.empty())
        .thenCompose(
            map -> map.isPresent() ? CompletableFuture.completedFuture(map) : missed(mapKey));
  }

  private Optional<ByteString> fromLeader(
      String asked, ShardMap known, GetShardMapResponse response) {
    leader =
        response.getLeadersList().stream()
            .filter(each -> each.getGroup() == ShardMap.META_SHARD_ID)
            .map(ShardLeader::getNodeId)
            .findFirst()
            .orElse("");
    if (!leader.equals(asked) || !response.getNodeId().equals(asked)) {
      return Optional.empty();
    }
    ShardMap read = MapChanges.read(known, response);
    return Optional.of((read == null ? known : read).toProto().toByteString());
  }

  private CompletableFuture<Optional<ByteString>> missed(ByteString mapKey) {
    misses.incrementAndGet();
    return whole.read(mapKey);
  }
}
