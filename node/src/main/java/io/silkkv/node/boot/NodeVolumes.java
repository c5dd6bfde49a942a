package io.silkkv.node.boot;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.SeveralVolumes;
import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SyncCost;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.tools.VolumeProbe;
import io.silkkv.engine.volume.Pool;
import io.silkkv.engine.volume.TableVolume;
import io.silkkv.engine.volume.VolumeSpace;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.platform.Machine;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.node.platform.disk.DiskWatch;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.node.platform.disk.NodeDisks;
import io.silkkv.node.platform.disk.WatchedVolume;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.platform.storage.DataVolumes;
import io.silkkv.node.platform.storage.LogVolume;
import io.silkkv.node.platform.storage.MeasuredDirectory;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Plural;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the volumes of a node: each gets a {@link DiskWatch}, an I/O scheduler and a measured
 * bandwidth.
 */
public final class NodeVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(NodeVolumes.class);

  /** Tables leave the first volume when less than twice this is free. */
  private static final long LOG_BYTES = 256 << 20;

  private final NodeConfig config;
  private final Machine machine;
  private final Platform platform;

  /** Of all volumes together. */
  private final IoCounters io = new IoCounters();

  private final IoCounters firstIo = new IoCounters(io);
  private final Mount files;
  private final DataDirectory data;
  private final LogVolume logs;
  private final DataVolumes directories;
  private final Closers closers;
  private final SmallVolumes sizes;

  /** A volume whose watch runs already. */
  private record Further(
      MeasuredDirectory directory,
      SeveralVolumes.Disk disk,
      DiskWatch watch,
      CompletableFuture<Void> death) {}

  /**
   * Checks and locks the directories.
   *
   * @param closers takes the locks, and all that is started later
   */
  public NodeVolumes(NodeConfig config, Machine machine, Closers closers, StartSteps steps)
      throws IOException {
    this.config = config;
    this.machine = machine;
    this.platform = machine.platform();
    this.closers = closers;

    this.data = closers.add("data directory", DirectoryClaim.open(config, machine, firstIo));
    this.files = data.mount();
    steps.locked();
    this.logs =
        closers.add(
            "log directory",
            LogVolume.open(files, data, config.get(Setting.NODE_LOG_DIR).orElse(null)));
    List<Path> all = config.dataDirectories();
    this.directories =
        closers.add(
            "volumes", DataVolumes.open(files, data, all.subList(1, all.size()), logs.root()));
    this.sizes = new SmallVolumes(config, this::totalBytes);
  }

  private long totalBytes(Path directory) {
    try {
      return files.usage(directory).totalBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public DataDirectory data() {
    return data;
  }

  public LogVolume logs() {
    return logs;
  }

  /** What an fsync costs the first volume. */
  public SyncCost syncCost() throws IOException {
    return files.syncCost(data.root());
  }

  /** Counts the I/O of all volumes. */
  public IoCounters io() {
    return io;
  }

  /** The configured sizes, fitted to these volumes. */
  public SmallVolumes sizes() {
    return sizes;
  }

  /** The stored shard map, or else the one that the configuration describes. */
  public ShardMapHolder loadMap() throws IOException {
    ShardMap map = data.shardMap();
    ShardMap configured = NodeOptions.initialMap(config);
    if (map == null) {
      return new ShardMapHolder(configured, false);
    }
    if (map.featureLevel() > FeatureLevel.CURRENT) {
      // This release would rewrite the map without the fields that it does not know.
      throw new StartException(
          StartException.BAD_INPUT,
          "the cluster uses feature level "
              + map.featureLevel()
              + ", but this release supports "
              + FeatureLevel.CURRENT
              + "; use a newer SilkKV");
    }
    if (map.shards().size() != configured.shards().size()) {
      LOG.info(
          "cluster.shards={} only counts when a cluster is created; this one has {}",
          configured.shards().size(),
          Plural.of(map.shards().size(), "shard"));
    }
    return new ShardMapHolder(map, true);
  }

  /** Starts what the engines share, and tells the scheduler the bandwidth of the first volume. */
  public EngineResources startEngines() throws IOException {
    var options =
        new EngineResources.Options(
            config.get(Setting.ENGINE_MEMTABLE_BUDGET_BYTES),
            config.get(Setting.ENGINE_BLOCK_CACHE_BYTES),
            config.ioPolicy());
    EngineResources resources =
        closers.add("engine resources", machine.startEngines(files, firstIo, options));
    resources.sizeForHeap(config.capacity().heapBytes());
    calibrate(data, files, resources::calibrate);
    return resources;
  }

  /**
   * Watches all volumes, and spreads the tables if there are several. No engine may be open yet.
   */
  public NodeDisks start(EngineResources resources, FaultHandler faults) throws IOException {
    DiskWatch first = watchVital(files, data.root(), faults);
    DiskWatch logged =
        logs.root().equals(data.root())
            ? first
            : watchVital(machine.mount(new IoCounters()), logs.root(), faults);
    NodeDisks disks = spread(resources, new NodeDisks(first, logged), faults);
    first.expect(() -> disks.leftForData(resources.unflushedBytes()));
    resources.keepWithin(disks::tableSpace);
    return disks;
  }

  /** For a directory whose failure ends the node. */
  private DiskWatch watchVital(Mount system, Path root, FaultHandler faults) throws IOException {
    DiskWatch watch =
        new DiskWatch(
            system,
            root,
            config.get(Setting.NODE_DISK_RESERVE_BYTES),
            config.get(Setting.NODE_DISK_SLOW_MILLIS),
            faults,
            platform);
    closers.add("disk watch", watch).start();
    return watch;
  }

  private NodeDisks spread(EngineResources resources, NodeDisks disks, FaultHandler faults)
      throws IOException {
    if (directories.others().isEmpty()) {
      return disks;
    }
    warnOfSharedDevices();
    boolean withLogs = logs.sharesDataVolume();
    List<Further> others = new ArrayList<>();
    for (MeasuredDirectory directory : directories.others()) {
      others.add(watch(directory, new IoCounters(io), faults));
    }
    List<TableVolume> volumes =
        machine
            .startVolumes(
                resources,
                directories.engines(),
                () -> firstSpace(disks.data(), withLogs),
                others.stream().map(Further::disk).toList(),
                new Volumes.Options(
                    config.get(Setting.NODE_TABLE_PLACEMENT),
                    config.get(Setting.NODE_HOT_COPIES),
                    this::drained))
            .all();
    List<WatchedVolume> watched = new ArrayList<>();
    watched.add(new WatchedVolume(config.get(Setting.NODE_DATA_DIR), disks.data(), volumes.get(0)));
    for (Further other : others) {
      TableVolume volume = volumes.get(watched.size());
      var _ = other.death().thenRun(volume::giveUp);
      calibrate(other, volume);
      watched.add(new WatchedVolume(other.directory().root(), other.watch(), volume));
    }
    return new NodeDisks(disks.data(), disks.logs(), watched);
  }

  private Further watch(MeasuredDirectory directory, IoCounters counters, FaultHandler faults)
      throws IOException {
    Path path = directory.root();
    Mount system = machine.mount(counters);
    CompletableFuture<Void> death = new CompletableFuture<>();
    // In the pool: that is gone when the volume is unmounted, while its mount point takes writes.
    DiskWatch watch =
        new DiskWatch(
            system,
            Pool.of(path).directory(),
            config.get(Setting.NODE_DISK_RESERVE_BYTES),
            config.get(Setting.NODE_DISK_SLOW_MILLIS),
            new DiskWatch.Consequences(
                "new SST files go to other volumes",
                (what, cause) -> {
                  LOG.error(
                      "{}; volume {} is dead, and this node goes on without it", what, path, cause);
                  death.complete(null);
                },
                faults),
            platform);
    closers.add("disk watch", watch).start();
    boolean draining = config.get(Setting.NODE_DRAIN_DIRS).contains(path);
    TableVolume.Role role = draining ? TableVolume.Role.DRAINING : TableVolume.Role.TABLES;
    var disk = new SeveralVolumes.Disk(path, role, system, counters, () -> space(watch));
    return new Further(directory, disk, watch, death);
  }

  /** Logs cannot go to another volume, so tables leave space for them. */
  private static VolumeSpace firstSpace(DiskWatch watch, boolean withLogs) {
    VolumeSpace all = space(watch);
    long forLogs = withLogs ? Math.min(all.totalBytes() / 8, LOG_BYTES) : 0;
    return new VolumeSpace(
        all.totalBytes(), all.freeBytes(), Math.max(all.reserveBytes(), forLogs), all.slow());
  }

  private static VolumeSpace space(DiskWatch watch) {
    DiskStatistics now = watch.statistics();
    return new VolumeSpace(now.totalBytes(), now.freeBytes(), now.reserveBytes(), now.slow());
  }

  private void calibrate(Further other, TableVolume volume) {
    try {
      calibrate(other.directory(), other.disk().files(), volume::calibrate);
    } catch (IOException e) {
      LOG.warn("cannot measure {}; nothing is held up there", other.directory().root(), e);
    }
  }

  private void calibrate(
      MeasuredDirectory directory, FileSystem system, Consumer<DeviceBudget> scheduler)
      throws IOException {
    LongSupplier nanoTime = platform.nanoTime();
    var probe = new VolumeProbe(system, nanoTime, new SplittableRandom(nanoTime.getAsLong()));
    new VolumeCalibration(directory, probe, platform.wallClock())
        .calibrate(
            config.ioPolicy(),
            config.get(Setting.IO_PROBE_MILLIS),
            found -> scheduler.accept(found.withIops(config.deviceIops().orElse(found.iops()))));
  }

  private void warnOfSharedDevices() throws IOException {
    Map<Object, Path> devices = new HashMap<>();
    for (Path path : config.dataDirectories()) {
      Path other = devices.putIfAbsent(files.device(path), path);
      if (other != null) {
        LOG.warn(
            "{} and {} are on one file system, whose space and bandwidth count twice. Is one of"
                + " them not mounted?",
            other,
            path);
      }
    }
  }

  private void drained(Path volume) {
    try {
      directories.markDrained(volume);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
