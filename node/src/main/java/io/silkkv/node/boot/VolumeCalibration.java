package io.silkkv.node.boot;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.io.DirectIo;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.io.PrivateDirectories;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.tools.VolumeProbe;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.node.platform.storage.MeasuredDirectory;
import io.silkkv.node.platform.storage.VolumeMeasurement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the bandwidth and IOPS of a volume. Unless they are configured, it measures them once, and
 * keeps them in the file VOLUME of the directory. For one thread.
 */
public final class VolumeCalibration {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeCalibration.class);

  private static final int SHARE_MILLIS = 500;

  private final MeasuredDirectory directory;
  private final VolumeProbe probe;
  private final InstantSource clock;

  VolumeCalibration(MeasuredDirectory directory, VolumeProbe probe, InstantSource clock) {
    this.directory = directory;
    this.probe = probe;
    this.clock = clock;
  }

  /**
   * Measures the volume of a data directory that no node uses, and stores what was found.
   *
   * @param root a data directory, or another volume of a node
   * @param millis length of each of the four parts
   * @throws io.silkkv.node.platform.storage.DataDirectoryException when it is in use or no data
   *     directory
   * @throws IOException when the volume fails or is full
   */
  public static VolumeMeasurement measureOffline(Path root, int millis, LongSupplier nanoTime)
      throws IOException {
    Mount files = new LocalMount(new LocalFileSystem(new IoCounters(), DirectIo.ON));
    try (MeasuredDirectory directory = MeasuredDirectory.openStopped(files, root)) {
      return of(directory, files, nanoTime).measure(millis);
    }
  }

  /**
   * Bytes per second for each of several nodes on one volume. It is measured once, as a node would.
   *
   * @param root on that volume; keeps the measurement
   */
  public static long share(Path root, int nodes, LongSupplier nanoTime) throws IOException {
    Mount files = new LocalMount(new LocalFileSystem(new IoCounters(), DirectIo.ON));
    try (MeasuredDirectory directory =
        MeasuredDirectory.openPlain(files, PrivateDirectories.create(root))) {
      VolumeCalibration volume = of(directory, files, nanoTime);
      VolumeMeasurement stored = volume.stored();
      VolumeMeasurement facts = stored == null ? volume.measure(SHARE_MILLIS) : stored;
      // One rate for both directions, and flushes only write.
      return Math.max(DeviceBudget.MIN_RATE, facts.result().budget().writeBytesPerSecond() / nodes);
    }
  }

  private static VolumeCalibration of(
      MeasuredDirectory directory, FileSystem files, LongSupplier nanoTime) {
    return new VolumeCalibration(
        directory,
        new VolumeProbe(files, nanoTime, new SplittableRandom(nanoTime.getAsLong())),
        InstantSource.system());
  }

  /**
   * Tells the scheduler the volume's bandwidth and IOPS, if its policy asks for that.
   *
   * @param probeMillis length of each of the four parts, should it have to be measured; 0: not now
   */
  void calibrate(IoPolicy policy, int probeMillis, Consumer<DeviceBudget> scheduler)
      throws IOException {
    if (!(policy instanceof IoPolicy.Silk silk) || silk.settings().budget() != null) {
      return;
    }
    VolumeMeasurement facts = stored();
    if (facts == null && probeMillis == 0) {
      LOG.warn(
          "the volume of {} was never measured and io.probe-millis is 0: nothing is held up. Run"
              + " 'silkkv volume probe', or set io.device-rate",
          directory.root());
      return;
    }
    if (facts == null) {
      facts = measure(probeMillis);
    }
    DeviceBudget budget = facts.result().budget();
    LOG.info(
        "the volume sustains {} MB/s written, {} MB/s read, {} MB/s together, and {} IOPS ({}, measured {})",
        budget.writeBytesPerSecond() / 1_000_000,
        budget.readBytesPerSecond() / 1_000_000,
        budget.totalBytesPerSecond() / 1_000_000,
        budget.iops() == 0 ? "unknown" : budget.iops(),
        directory.root(),
        facts.measuredAt());
    scheduler.accept(budget);
  }

  /** What was measured of this very volume; null when nothing usable is stored. */
  private @Nullable VolumeMeasurement stored() throws IOException {
    VolumeMeasurement facts;
    try {
      facts = directory.readVolume();
    } catch (IllegalArgumentException e) {
      LOG.warn(
          "the file VOLUME in {} is of no use ({}), so it is measured again",
          directory.root(),
          e.getMessage());
      return null;
    }
    if (facts != null && !facts.device().equals(VolumeMeasurement.deviceOf(directory.root()))) {
      LOG.info(
          "{} has moved from '{}' to another volume, which is measured now",
          directory.root(),
          facts.device());
      return null;
    }
    return facts;
  }

  private VolumeMeasurement measure(int millis) throws IOException {
    VolumeMeasurement facts =
        new VolumeMeasurement(
            VolumeMeasurement.deviceOf(directory.root()),
            clock.instant(),
            probe.run(directory.root(), millis));
    directory.writeVolume(facts);
    return facts;
  }
}
