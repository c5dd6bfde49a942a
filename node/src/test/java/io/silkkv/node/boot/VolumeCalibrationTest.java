package io.silkkv.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.tools.VolumeProbe;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.platform.storage.DataDirectoryException;
import io.silkkv.node.platform.storage.VolumeMeasurement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeCalibrationTest {
  private static final Instant NOON = Instant.parse("2026-12-01T12:00:00Z");
  private static final VolumeProbe.Result FOUND =
      new VolumeProbe.Result(100_000_000, 300_000_000, 350_000_000, 0);

  private final IoCounters counters = new IoCounters();
  private final LocalFileSystem files = new LocalFileSystem(counters);
  @TempDir Path root;

  private DataDirectory open() throws IOException {
    return DataDirectory.open(
        new LocalMount(files),
        root,
        new DataDirectory.Owner(new UUID(1, 2), "n1"),
        DataDirectory.Claim.FOUND,
        UUID::randomUUID);
  }

  /** T after a start with a policy, in bytes per second; 0 when nothing is known. */
  private long budget(DataDirectory directory, String policy, int probeMillis) throws IOException {
    IoPolicy parsed = IoPolicy.parse(policy);
    try (EngineResources resources =
        EngineResources.create(
            files,
            counters,
            new EngineResources.Options(EngineResources.MIN_MEMTABLE_BUDGET_BYTES, 0, parsed),
            System::nanoTime,
            1)) {
      new VolumeCalibration(
              directory,
              new VolumeProbe(files, System::nanoTime, new SplittableRandom(1)),
              InstantSource.fixed(NOON))
          .calibrate(parsed, probeMillis, resources::calibrate);
      return resources.io().deviceRate();
    }
  }

  @Test
  void aVolumeIsMeasuredOnce() throws IOException {
    try (DataDirectory directory = open()) {
      // learn=off: a T that follows the requests may already have moved when it is asked for
      long first = budget(directory, "silk:learn=off", 5);
      assertThat(first).isPositive();
      VolumeMeasurement stored = directory.readVolume();
      assertThat(stored).isNotNull();
      assertThat(stored.measuredAt()).isEqualTo(NOON);
      assertThat(stored.device()).isEqualTo(VolumeMeasurement.deviceOf(root));
      assertThat(budget(directory, "silk:learn=off", 5)).isEqualTo(first);
      assertThat(directory.readVolume()).isEqualTo(stored);
    }
  }

  @Test
  void whatIsStoredIsWhatWasFoundAlsoWithFractions() throws IOException {
    try (DataDirectory directory = open()) {
      VolumeMeasurement found =
          new VolumeMeasurement("device", NOON, new VolumeProbe.Result(100.5, 300.4, 350.9, 0));
      directory.writeVolume(found);
      assertThat(directory.readVolume()).isEqualTo(found);
    }
  }

  @Test
  void whoSaysWhatItCarriesIsBelieved() throws IOException {
    try (DataDirectory directory = open()) {
      directory.writeVolume(new VolumeMeasurement(VolumeMeasurement.deviceOf(root), NOON, FOUND));
      assertThat(budget(directory, "silk:budget=70MB/s,learn=off", 5)).isEqualTo(70_000_000);
      assertThat(budget(directory, "silk:learn=off", 0)).isEqualTo(350_000_000);
      assertThat(budget(directory, "none", 5)).isZero();
    }
  }

  @Test
  void anotherVolumeOrADamagedFileIsMeasuredAgain() throws IOException {
    try (DataDirectory directory = open()) {
      directory.writeVolume(new VolumeMeasurement("elsewhere ext4 1", NOON.minusSeconds(1), FOUND));
      assertThat(budget(directory, "silk", 5)).isPositive();
      assertThat(directory.readVolume().measuredAt()).isEqualTo(NOON);
      for (String text : new String[] {"", "silkkv-volume 2\n", "silkkv-volume 1\nwrite much\n"}) {
        Files.writeString(root.resolve("VOLUME"), text);
        assertThatThrownBy(directory::readVolume).isInstanceOf(IllegalArgumentException.class);
        assertThat(budget(directory, "silk", 0)).isZero();
      }
      assertThat(budget(directory, "silk", 5)).isPositive();
    }
  }

  @Test
  void aStoppedNodesVolumeIsMeasuredAgainOnDemand() throws IOException {
    try (DataDirectory held = open()) {
      assertThat(held.readVolume()).isNull();
      assertThatThrownBy(() -> VolumeCalibration.measureOffline(root, 5, System::nanoTime))
          .isInstanceOf(DataDirectoryException.class)
          .hasMessageContaining("in use");
    }
    VolumeMeasurement found = VolumeCalibration.measureOffline(root, 5, System::nanoTime);
    try (DataDirectory directory = open()) {
      assertThat(directory.readVolume().device()).isEqualTo(found.device());
    }
    assertThatThrownBy(
            () -> VolumeCalibration.measureOffline(root.resolve("none"), 5, System::nanoTime))
        .hasMessageContaining("no data directory");
  }

  @Test
  void theFileKeepsIopsAndMayLackThem() throws IOException {
    try (DataDirectory directory = open()) {
      String older = "silkkv-volume 1\ndevice d\nmeasured " + NOON + "\nwrite 1\nread 2\nboth 3\n";
      directory.writeVolume(
          new VolumeMeasurement("d", NOON, new VolumeProbe.Result(1, 2, 3, 3000)));
      assertThat(root.resolve("VOLUME")).hasContent(older + "iops 3000");
      assertThat(directory.readVolume().result().budget().iops()).isEqualTo(3000);

      Files.writeString(root.resolve("VOLUME"), older);
      assertThat(directory.readVolume().result().budget().iops()).isZero();
    }
  }
}
