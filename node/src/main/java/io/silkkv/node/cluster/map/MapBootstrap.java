package io.silkkv.node.cluster.map;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Plural;
import io.silkkv.router.RedactedMap;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the shard map from the meta shard into the holder: at the start as soon as the meta shard
 * answers, later when a routing error hints at a newer map, and slowly in the background. When the
 * meta shard has no map yet, the cluster is new: the node whose replica leads the meta shard writes
 * the map of the configuration, under the condition that there is still none, so that all nodes end
 * with the same one.
 *
 * <p>All work happens on the control loop's thread; {@link #refreshSoon} may be called from any
 * thread.
 */
public final class MapBootstrap {
  /** Where the meta shard keeps the map. */
  public static final ByteString MAP_KEY = ByteString.copyFromUtf8("cluster/shard-map");

  private static final Logger LOG = LoggerFactory.getLogger(MapBootstrap.class);
  private static final Duration WRITE_LIMIT = Duration.ofSeconds(5);
  private static final long WARN_AFTER_NANOS = Duration.ofSeconds(10).toNanos();

  private final ShardMapHolder maps;
  private final MetaStore meta;
  private final boolean createCluster;
  private final ControlLoop loop;
  private final LongSupplier nanoTime;
  private final MetaFollower follower;

  private volatile InitialState initialState =
      new InitialState(io.silkkv.router.Policy.DEFAULT, Map.of());

  // Below: confined to the control loop's thread.
  private long lastWarningNanos;
  private ByteString lastTaken = ByteString.EMPTY;

  /** Who creates the map of a new cluster, and how often an old one is read again. */
  public record Policy(boolean createCluster, Duration refresh) {}

  /**
   * What a new cluster begins with. One write stores it with the first map, so no node ever sees
   * the cluster without it.
   *
   * @param records further keys of the meta shard
   */
  public record InitialState(io.silkkv.router.Policy policy, Map<ByteString, ByteString> records) {}

  public MapBootstrap(ShardMapHolder maps, MetaStore meta, Policy policy, ControlLoop loop) {
    this.maps = maps;

    this.meta = meta;
    this.createCluster = policy.createCluster();

    this.loop = loop;
    this.nanoTime = loop.nanoTime();
    this.follower = new MetaFollower(policy.refresh(), maps::usable, this::read, loop);
    this.lastWarningNanos = nanoTime.getAsLong();
  }

  /** Call it before {@link #start}. */
  public void beginWith(InitialState given) {
    initialState = given;
  }

  /** Begins to read, and goes on until the loop ends. */
  public void start() {
    follower.start("shard map");
  }

  /** Reads the map now, or after the read that is under way: somebody seems to know a newer one. */
  public void refreshSoon() {
    var _ = follower.refresh();
  }

  private CompletableFuture<Void> read() {
    return meta.read(MAP_KEY)
        .thenComposeAsync(this::follow, loop::execute)
        .exceptionallyAsync(
            failure -> {
              complain("the meta shard does not answer yet: " + failure);
              return null;
            },
            loop::execute);
  }

  private CompletableFuture<Void> follow(Optional<ByteString> stored) {
    if (stored.isPresent()) {
      take(stored.get());
    } else if (!createCluster) {
      complain("the meta shard holds no shard map and this node may not create one");
    } else if (meta.ledHere()) {
      return create();
    } else {
      complain("the meta shard holds no shard map yet; its leader will create it");
    }
    return CompletableFuture.completedFuture(null);
  }

  private void take(ByteString bytes) {
    if (bytes.equals(lastTaken)) {
      return;
    }
    try {
      ShardMap read = ShardMap.fromProto(io.silkkv.v1.ShardMap.parseFrom(bytes));
      if (read.featureLevel() < FeatureLevel.PREVIOUS) {
        complain("it is of an older release, and waits for a meta leader of this one");
        return;
      }
      if (maps.update(read)) {
        LOG.info(
            "Uses shard map version {} with {}",
            read.version(),
            Plural.of(read.shards().size(), "shard"));
      }
      lastTaken = bytes;
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      LOG.error("The shard map in the meta shard cannot be used; the old one stays", e);
    }
  }

  private CompletableFuture<Void> create() {
    Slice key = Slice.wrap(MAP_KEY.toByteArray());
    UUID id = Objects.requireNonNullElseGet(maps.incarnationId(), loop.platform()::newId);
    ShardMap first = maps.map().foundedAs(id);
    // With access rules, clients must be able to tell the map from an outline.
    long version = initialState.records().isEmpty() ? first.version() : RedactedMap.VERSION + 1;
    var stored =
        first.toProto().toBuilder()
            .setVersion(version)
            .setPolicy(initialState.policy().toProto())
            .build();
    WriteBatch batch = new WriteBatch().put(key, Slice.wrap(stored.toByteArray()));
    initialState
        .records()
        .forEach((name, value) ->
            batch.put(Slice.wrap(name.toByteArray()), Slice.wrap(value.toByteArray())));
    // Another founder's map may have come first.
    return loop.within(WRITE_LIMIT, meta.compareAndSet(new Condition.Absent(key), batch))
        .thenRun(this::refreshSoon);
  }

  /** Waiting for the meta shard is usual at the start and worth a warning only when it lasts. */
  private void complain(String what) {
    long now = nanoTime.getAsLong();
    if (now - lastWarningNanos >= WARN_AFTER_NANOS) {
      lastWarningNanos = now;
      LOG.warn("The shard map is not up to date: {}", what);
    }
  }
}
