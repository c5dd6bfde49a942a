package io.silkkv.raftsm.recover;

import com.google.protobuf.ByteString;
import io.silkkv.engine.EngineMerge;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.LsmEngine;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.VersionsLostException;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.tools.EngineInspector;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.apply.ShardState;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.ratis.log.LogDirectory;
import io.silkkv.raftsm.recover.KnownRanges.Range;
import io.silkkv.raftsm.shard.EarlyMarker;
import io.silkkv.raftsm.shard.EngineOpener;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.StoreSetup;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ShardCopy;
import io.silkkv.v1.Survivor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells what a stopped node has, and cuts new shards from it. It works on a scratch copy, so the
 * node's replicas stay as they are. Not thread-safe.
 */
public final class Salvage {
  private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);
  private static final long META = ShardMap.META_SHARD_ID;

  private final RecoveryFiles disk;
  private final EngineResources resources;
  private final Slice mapKey;
  private final KnownRanges ranges = new KnownRanges();
  private final List<OfflineGroup> groups = new ArrayList<>();
  private final Map<Long, Long> missingTables = new HashMap<>();

  /**
   * @param mapKey where the meta shard keeps the shard map
   */
  public Salvage(RecoveryFiles disk, EngineResources resources, ByteString mapKey) {
    this.disk = disk;
    this.resources = resources;
    this.mapKey = KnownRanges.slice(mapKey);
  }

  /**
   * Applies all logs and verifies all tables. The same files give the same answer. Call it once.
   *
   * @param stored the node's own copy of the map
   * @return its copies, its newest map and warnings
   */
  public Survivor.Builder survey(@Nullable ShardMap stored) throws IOException {
    disk.copyToScratch();
    Survivor.Builder found = Survivor.newBuilder();
    if (stored != null) {
      learn(stored, found);
    }
    // The meta shard is the first, so its map is known for the others.
    for (long shardId : replay(found)) {
      if (disk.files().exists(disk.scratchEngine(shardId))) {
        describe(shardId, found);
      }
    }
    return found;
  }

  private void learn(ShardMap map, Survivor.Builder found) {
    ranges.learn(map);
    if (map.version() > found.getMap().getVersion()) {
      found.setMap(map.toProto());
    }
  }

  /** Leaves all shards flushed, and returns their ids in order. */
  private List<Long> replay(Survivor.Builder found) throws IOException {
    Set<UUID> ids = new TreeSet<>(LogDirectory.groups(disk.files(), disk.logs()));
    ids.addAll(LogDirectory.groups(disk.files(), disk.endMarkers()));
    Map<Path, StorageEngine> engines = new HashMap<>();
    EngineOpener opener =
        (directory, listener) -> {
          StorageEngine engine = open(directory, listener);
          engines.put(directory, engine);
          return engine;
        };
    // A failed engine also fails its next write or flush.
    StoreSetup setup =
        new StoreSetup(
            disk.files(),
            disk.scratchShards(),
            opener,
            this::merge,
            SessionOptions.DEFAULT,
            LOG::debug);
    try (ShardStores stores = new ShardStores(setup)) {
      List<ShardStores.Claims> claims = new ArrayList<>();
      List<ShardSetChange.Adopt> adoptions = new ArrayList<>();
      for (UUID id : ids) {
        ShardStores.Claims own = stores.newClaims();
        OfflineGroup group = new OfflineGroup(disk, id, own, missingTables);
        adoptions.addAll(group.adoptions());
        claims.add(own);
        groups.add(group);
      }
      for (OfflineGroup group : groups) {
        group.applyAll(ranges, adoptions);
      }
      // A shard may have gone back and forth, and each round brings it one group further.
      long before;
      do {
        before = progress(claims);
        groups.forEach(OfflineGroup::catchUp);
      } while (progress(claims) != before);
      groups.forEach(group -> found.addAllWarnings(group.warnings()));
      claims.forEach(ShardStores.Claims::close);
      List<Long> shardIds = stores.unclaimed().stream().sorted().toList();
      shardIds.stream()
          .map(stores.newClaims()::get)
          .forEach(store -> flush(store, engines.get(disk.scratchEngine(store.shardId()))));
      return shardIds;
    }
  }

  private static long progress(List<ShardStores.Claims> claims) {
    return claims.stream()
        .flatMap(own -> own.all().stream())
        .mapToLong(store -> store.applied().index() + 1)
        .sum();
  }

  private static void flush(ReplicaStore store, @Nullable StorageEngine engine) {

    if (store.reaches(0)) {
      LogPosition _ = store.flushes().flush().join();
    } else if (engine != null && engine.applied().isAfter(engine.flushed())) {
      // A condition hit a corrupt block. The data before it is intact, but the sessions are not.
      LogPosition _ = engine.rotate(engine.attachment()).join();
    }
  }

  private void describe(long shardId, Survivor.Builder found) throws IOException {
    Path directory = disk.scratchEngine(shardId);
    boolean damaged =
        !new EngineInspector(disk.files()).verify(directory, progress -> {}).isEmpty();
    if (damaged) {
      found.addWarnings("shard " + shardId + " has damaged SST files");
    }
    try (StorageEngine engine = open(directory, new Unheard())) {
      LogPosition has = engine.flushed();
      ShardCopy.Builder copy =
          ShardCopy.newBuilder()
              .setShardId(shardId)
              .setSequence(has.sequence())
              .setClock(OfflineGroup.position(has.term(), has.index()));
      groups.forEach(group -> group.noteReach(copy));
      if (has.sequence() == 0 && copy.getGroup() == 0) {
        // It stands in for files that are lost, or that never arrived.
        return;
      }
      if (has.sequence() > 0 && !has.isAfter(LogPosition.NONE)) {
        // It has only what its parents had flushed some time before.
        found.addWarnings("shard " + shardId + " is left out: its merge was only prepared");
        return;
      }
      if (copy.getGroup() == 0 && new EarlyMarker(disk.files(), directory).exists()) {
        // Its parent has newer writes, here or on another node, but the higher id would win.
        found.addWarnings(
            "shard " + shardId + " is left out: the log does not reach the split that creates it");
        return;
      }
      if (shardId != META) {
        copy.setFlawed(damaged).setMissingTable(missingTables.getOrDefault(shardId, 0L));
        for (Range range :
            ReadableRanges.of(engine, ranges.of(shardId), state(engine).end(), damaged)) {
          found.addCopies(copy.setStart(bytes(range.start())).setEnd(bytes(range.end())));
        }
      } else if (!damaged) {
        found.addCopies(copy.setEnd(Limits.BEHIND_ALL_KEYS));
        VersionedValue map = engine.get(mapKey);
        if (map != null) {
          learn(ShardMap.fromProto(io.silkkv.v1.ShardMap.parseFrom(bytes(map.value()))), found);
        }
      }
    }
  }

  /**
   * Makes the durable files of a shard of the recovered cluster. Keys keep their versions and their
   * TTLs, clients their sessions, and transactions their votes.
   *
   * @param source one of the surveyed copies; null for an empty shard
   * @param sequence new writes get versions above it
   * @param peers the new peer id of each survivor, by its old one
   */
  public void stage(
      ShardMap map,
      Shard shard,
      @Nullable ShardCopy source,
      long sequence,
      Map<String, String> peers)
      throws IOException {
    List<EngineMerge.Part> parts = new ArrayList<>();
    byte[] sessions = new byte[0];
    if (source != null) {
      Path from = disk.scratchEngine(source.getShardId());
      Range range = KnownRanges.of(shard);
      parts.add(new EngineMerge.Part(from, range.start(), range.end()));
      try (StorageEngine engine = open(from, new Unheard())) {
        sessions = state(engine).recovered(range.start(), range.end(), peers).encode();
      }
    }
    Path directory = disk.newShard(shard.shardId());
    Path target = directory.resolve("engine");
    disk.files().createDirectories(directory);
    LogPosition start =
        new LogPosition(RecoveryFiles.START.term(), RecoveryFiles.START.index(), sequence);
    if (shard.shardId() == META) {
      merge(
          parts, target, new LogPosition(start.term(), start.index() - 1, sequence - 1), sessions);
      try (StorageEngine engine = open(target, new Unheard())) {
        engine.write(new WriteBatch().put(mapKey, Slice.wrap(map.toProto().toByteArray())), start);
        LogPosition _ = engine.rotate(sessions).join();
      }
    } else {
      merge(parts, target, start, sessions);
    }
    disk.files().syncDirectory(directory);
  }

  /** The node's settings are not known here, so versions are kept wherever there are any. */
  private StorageEngine open(Path directory, EngineListener listener) {
    try {
      return LsmEngine.open(
          directory,
          EngineOptions.DEFAULTS.toBuilder().set(EngineOption.KEY_VERSIONS, true).build(),
          resources,
          listener);
    } catch (VersionsLostException none) {
      return LsmEngine.open(
          directory,
          EngineOptions.DEFAULTS.toBuilder().set(EngineOption.KEY_VERSIONS, false).build(),
          resources,
          listener);
    }
  }

  private void merge(
      List<EngineMerge.Part> parts, Path target, LogPosition position, byte[] attachment) {
    EngineMerge.write(resources, EngineOptions.DEFAULTS, parts, target, position, attachment);
  }

  private static ShardState state(StorageEngine engine) {
    return ShardState.decode(engine.attachment(), SessionOptions.DEFAULT);
  }

  private static ByteString bytes(Slice slice) {
    return ByteString.copyFrom(slice.toByteBuffer());
  }

  /** For an engine that takes one write at most, whose flush is awaited. */
  private record Unheard() implements EngineListener {
    @Override
    public void flushWanted() {}

    @Override
    public void flushed(LogPosition position) {}

    @Override
    public void failed(EngineException cause) {
      LOG.debug("background work failed", cause);
    }
  }
}
