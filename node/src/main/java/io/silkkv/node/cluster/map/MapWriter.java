package io.silkkv.node.cluster.map;

import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.ShardMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * Changes the shard map in the meta shard by compare-and-set: read it linearizably, change it,
 * write it under the condition that nobody else did meanwhile. A map of an older release is
 * {@linkplain FeatureLevel#raised raised} first. Works only at the node that leads the meta shard.
 * Thread-safe.
 */
public final class MapWriter {
  private static final int ATTEMPTS = 5;
  private static final Slice KEY = Slice.wrap(MapBootstrap.MAP_KEY.toByteArray());

  private final MetaStore meta;
  private final ShardMapHolder maps;
  private final Executor executor;

  /**
   * @param executor for reads of the engine, which may need a file
   */
  public MapWriter(MetaStore meta, ShardMapHolder maps, Executor executor) {
    this.meta = meta;
    this.maps = maps;
    this.executor = executor;
  }

  /** Whether this node leads the meta shard; a hint. */
  public boolean here() {
    return meta.ledHere();
  }

  /** Whether this node leads the meta shard and is that peer; a hint. */
  public boolean hereAs(String peerId) {
    return peerId.equals(meta.leaderPeerId()) && here();
  }

  /**
   * Changes the map.
   *
   * @param change from a map to the next; the same map when there is nothing to change. May run
   *     several times. What it throws is what the future fails with
   * @return the map that holds now; fails with {@link MetaStore.NotHereException} at any other
   *     node, and like a proposal otherwise
   */
  public CompletableFuture<ShardMap> change(UnaryOperator<ShardMap> change) {
    return change(change, ATTEMPTS);
  }

  private CompletableFuture<ShardMap> change(UnaryOperator<ShardMap> change, int attempts) {
    return meta.readHere(KEY, executor)
        .thenApply(stored ->
            stored.orElseThrow(
                () -> new IllegalStateException("the meta shard holds no shard map yet")))
        .thenComposeAsync(stored -> write(stored, change, attempts), executor);
  }

  private CompletableFuture<ShardMap> write(
      VersionedValue stored, UnaryOperator<ShardMap> change, int attempts) {
    ShardMap now = parse(stored);
    ShardMap next = change.apply(FeatureLevel.raised(now));
    if (next.equals(now)) {
      maps.update(now);
      return CompletableFuture.completedFuture(now);
    }
    return meta.compareAndSet(
            new Condition.VersionEquals(KEY, stored.version()),
            new WriteBatch().put(KEY, Slice.wrap(next.toProto().toByteArray())))
        .thenComposeAsync(
            written -> {
              if (written) {
                maps.update(next);
                return CompletableFuture.completedFuture(next);
              }
              if (attempts <= 1) {
                throw new IllegalStateException("the shard map changes all the time");
              }
              return change(change, attempts - 1);
            },
            executor);
  }

  private static ShardMap parse(VersionedValue stored) {
    try {
      return ShardMap.fromProto(io.silkkv.v1.ShardMap.parseFrom(stored.value().toByteArray()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the shard map in the meta shard cannot be read", e);
    }
  }
}
