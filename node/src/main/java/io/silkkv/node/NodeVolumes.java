package io.silkkv.node;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.SeveralVolumes;
import io.silkkv.engine.VolumeProbe;
import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.io.DescriptorCache;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.volume.Pool;
import io.silkkv.engine.volume.Space;
import io.silkkv.engine.volume.TableVolume;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.node.config.NodeConfig;
import io.silkkv.node.config.Setting;
import io.silkkv.node.fault.FaultHandler;
import io.silkkv.node.storage.DataDirectory;
import io.silkkv.node.storage.DataVolumes;
import io.silkkv.node.storage.DiskFigures;
import io.silkkv.node.storage.DiskWatch;
import io.silkkv.node.storage.LogVolume;
import io.silkkv.node.storage.MeasuredDirectory;
import io.silkkv.node.storage.NodeDisks;
import io.silkkv.node.storage.WatchedVolume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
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

/** Puts the volumes of a node to work: each gets a watch, a scheduler and a measured T. */
final class NodeVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(NodeVolumes.class);

  /** Tables leave the first volume when less than twice this is free. */
  private static final long LOG_BYTES = 256 << 20;

  private final NodeConfig config;
  private final FileSystem files;
  private final DescriptorCache descriptors;
  private final DataDirectory data;
  private final LogVolume logs;
  private final DataVolumes directories;
  private final Closers closers;
  private final LongSupplier nanoTime;

  /** A volume whose watch runs already. */
  private record Further(
      MeasuredDirectory directory,
      SeveralVolumes.Disk disk,
      DiskWatch watch,
      CompletableFuture<Void> death) {}

  /** Checks and locks the directories. */
  NodeVolumes(
      NodeConfig config,
      FileSystem files,
      DescriptorCache descriptors,
      DataDirectory data,
      LogVolume logs,
      Closers closers,
      LongSupplier nanoTime)
      throws IOException {
    this.config = config;
    this.files = files;
    this.descriptors = descriptors;
    this.data = data;
    this.logs = logs;
    this.closers = closers;
    this.nanoTime = nanoTime;
    List<Path> all = config.dataDirectories();
    this.directories =
        closers.add(
            "volumes", DataVolumes.open(files, data, all.subList(1, all.size()), logs.root()));
  }

  /** Tells the scheduler of the first volume its T. */
  void calibrate(EngineResources resources) throws IOException {
    calibrate(data, files, resources::calibrate);
  }

  /**
   * Watches all volumes, and spreads the tables if there are several. No engine may be open yet.
   *
   * @param io counts for all volumes together
   */
  NodeDisks start(EngineResources resources, IoCounters io, FaultHandler faults)
      throws IOException {
    DiskWatch first = watchVital(files, data.root(), faults);
    DiskWatch logged =
        logs.root().equals(data.root())
            ? first
            : watchVital(
                new LocalFileSystem(new IoCounters(), Options.directIo(config)),
                logs.root(),
                faults);
    NodeDisks disks = spread(resources, io, new NodeDisks(first, logged));
    first.expect(() -> disks.leftForData(resources.unflushedBytes()));
    resources.keepWithin(disks::tableSpace);
    return disks;
  }

  /** For a directory whose failure ends the node. */
  private DiskWatch watchVital(FileSystem system, Path root, FaultHandler faults)
      throws IOException {
    DiskWatch watch =
        new DiskWatch(
            system,
            root,
            config.get(Setting.NODE_DISK_RESERVE_BYTES),
            config.get(Setting.NODE_DISK_SLOW_MILLIS),
            faults,
            nanoTime);
    closers.add("disk watch", watch).start();
    return watch;
  }

  private NodeDisks spread(EngineResources resources, IoCounters io, NodeDisks disks)
      throws IOException {
    if (directories.others().isEmpty()) {
      return disks;
    }
    warnOfSharedDevices();
    boolean withLogs = logs.sharesDataVolume();
    List<Further> others = new ArrayList<>();
    for (MeasuredDirectory directory : directories.others()) {
      others.add(watch(directory, new IoCounters(io)));
    }
    List<TableVolume> volumes =
        SeveralVolumes.start(
                resources,
                directories.engines(),
                () -> firstSpace(disks.data(), withLogs),
                others.stream().map(Further::disk).toList(),
                config.ioPolicy(),
                new Volumes.Options(
                    config.get(Setting.NODE_TABLE_PLACEMENT),
                    config.get(Setting.NODE_HOT_COPIES),
                    this::drained))
            .all();
    List<WatchedVolume> watched = new ArrayList<>();
    watched.add(new WatchedVolume(config.get(Setting.NODE_DATA_DIR), disks.data(), volumes.get(0)));
    for (Further other : others) {
      TableVolume volume = volumes.get(watched.size());
      var unused = other.death().thenRun(volume::giveUp);
      calibrate(other, volume);
      watched.add(new WatchedVolume(other.directory().root(), other.watch(), volume));
    }
    return new NodeDisks(disks.data(), disks.logs(), watched);
  }

  private Further watch(MeasuredDirectory directory, IoCounters counters) throws IOException {
    Path path = directory.root();
    FileSystem system = descriptors.over(new LocalFileSystem(counters, Options.directIo(config)));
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
                }),
            nanoTime);
    closers.add("disk watch", watch).start();
    boolean draining = config.get(Setting.NODE_DRAIN_DIRS).contains(path);
    TableVolume.Role role = draining ? TableVolume.Role.DRAINING : TableVolume.Role.TABLES;
    var disk = new SeveralVolumes.Disk(path, role, system, counters, () -> space(watch));
    return new Further(directory, disk, watch, death);
  }

  /** Logs cannot go to another volume, so tables leave room for them. */
  private static Space firstSpace(DiskWatch watch, boolean withLogs) {
    Space all = space(watch);
    long forLogs = withLogs ? Math.min(all.totalBytes() / 8, LOG_BYTES) : 0;
    return new Space(
        all.totalBytes(), all.freeBytes(), Math.max(all.reserveBytes(), forLogs), all.slow());
  }

  private static Space space(DiskWatch watch) {
    DiskFigures now = watch.figures();
    return new Space(now.totalBytes(), now.freeBytes(), now.reserveBytes(), now.slow());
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
    var probe = new VolumeProbe(system, nanoTime, new SplittableRandom(nanoTime.getAsLong()));
    new Volume(directory, probe, InstantSource.system())
        .calibrate(config.ioPolicy(), config.get(Setting.IO_PROBE_MILLIS), scheduler);
  }

  private void warnOfSharedDevices() throws IOException {
    Map<Object, Path> devices = new HashMap<>();
    for (Path path : config.dataDirectories()) {
      Path other = devices.putIfAbsent(Files.getAttribute(path, "unix:dev"), path);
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
