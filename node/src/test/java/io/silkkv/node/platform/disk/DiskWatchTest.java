package io.silkkv.node.platform.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.raftsm.runtime.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskWatchTest {
  @TempDir Path directory;

  private final BlockingQueue<Integer> ends = new LinkedBlockingQueue<>();
  private final FaultHandler faults = new FaultHandler(ends::add);

  private DiskWatch watch(long reserve) {
    return watch(reserve, new LocalFileSystem(new IoCounters()));
  }

  private DiskWatch watch(long reserve, FileSystem files) {
    return new DiskWatch(
        new LocalMount(files),
        directory,
        reserve,
        2_000,
        faults,
        Platform.system(System::nanoTime));
  }

  /** A disk that takes nothing any more. */
  private static final class DeadFileSystem extends ForwardingFileSystem {
    private final AtomicInteger writes = new AtomicInteger();
    private final int worksAgainAfter;

    DeadFileSystem(int worksAgainAfter) {
      super(new LocalFileSystem(new IoCounters()));
      this.worksAgainAfter = worksAgainAfter;
    }

    @Override
    public WritableFile create(Path file, IoClass why) throws IOException {
      if (writes.incrementAndGet() <= worksAgainAfter) {
        throw new IOException("Input/output error");
      }
      return super.create(file, why);
    }
  }

  @Test
  void theVolumeIsKnownOnceItHasStarted() throws Exception {
    try (DiskWatch watch = watch(0)) {
      assertThat(watch.statistics().totalBytes()).isZero();
      watch.start();
      assertThat(watch.statistics().totalBytes()).isPositive();
      assertThat(watch.statistics().freeBytes()).isPositive();
      assertThat(watch.statistics().full()).isFalse();
    }
  }

  @Test
  void aVolumeWithoutTheReserveIsFullFromTheStart() throws Exception {
    try (DiskWatch watch = watch(Long.MAX_VALUE / 4)) {
      watch.start();
      assertThat(watch.statistics().full()).isTrue();
      assertThat(watch.statistics().reserveBytes()).isEqualTo(Long.MAX_VALUE / 4);
    }
  }

  @Test
  void aNodeIsFullWhenEitherVolumeIs() throws Exception {
    try (DiskWatch roomy = watch(0);
        DiskWatch full = watch(Long.MAX_VALUE / 4)) {
      roomy.start();
      full.start();
      assertThat(new NodeDisks(roomy, roomy).statistics().full()).isFalse();
      assertThat(new NodeDisks(full, roomy).statistics().full()).isTrue();
      assertThat(new NodeDisks(roomy, full).statistics())
          .returns(true, DiskStatistics::full)
          .returns(Long.MAX_VALUE / 4, DiskStatistics::reserveBytes);
    }
  }

  @Test
  void theWatchProbesAnOpenTable() throws Exception {
    LocalMount files = new LocalMount();
    try (DiskWatch watch =
            new DiskWatch(files, directory, 0, 2_000, faults, Platform.system(System::nanoTime));
        var table = files.openUncached(Files.write(directory.resolve("1.sst"), new byte[10]))) {
      assertThat(table.size()).isEqualTo(10);
      NodeDisks disks = new NodeDisks(watch, watch);
      assertThat(disks.takeReads(1).probeNanos()).isNegative();
      watch.start();
      await().forever().until(() -> disks.takeReads(1).probeNanos() >= 0);
    }
  }

  @Test
  void aProbeWritesToItsFileAndBeginsItAnewWhenItIsLarge() throws Exception {
    Path path = directory.resolve("DISK_PROBE");
    try (DiskProbe probe = new DiskProbe(new LocalFileSystem(new IoCounters()), path)) {
      probe.run();
      assertThat(Files.size(path)).isEqualTo(4_096);
      long largest = 0;
      for (int i = 0; i < 300; i++) {
        probe.run();
        largest = Math.max(largest, Files.size(path));
      }
      assertThat(largest).isEqualTo(1 << 20);
      assertThat(Files.size(path)).isLessThan(1 << 20);
    }
    // What a process left does not count.
    try (DiskProbe probe = new DiskProbe(new LocalFileSystem(new IoCounters()), path)) {
      probe.run();
      assertThat(Files.size(path)).isEqualTo(4_096);
    }
  }

  @Test
  void aNodeWhoseDiskIsDeadEndsThoughNobodyWrites() throws Exception {
    try (DiskWatch watch = watch(0, new DeadFileSystem(Integer.MAX_VALUE))) {
      watch.start();
      assertThat(ends.take()).isEqualTo(FaultHandler.EXIT_CODE);
      assertThat(faults.fault()).contains(directory.toString()).contains("Input/output error");
    }
  }

  @Test
  void aSingleFailureEndsNobody() throws Exception {
    DeadFileSystem files = new DeadFileSystem(1);
    try (DiskWatch watch = watch(0, files)) {
      watch.start();
      while (watch.statistics().probeNanos() == 0 || files.writes.get() < 2) {
        Thread.onSpinWait();
      }
    }
    assertThat(ends).isEmpty();
  }

  @Test
  void probesAreTimed() throws Exception {
    try (DiskWatch watch = watch(0)) {
      watch.start();
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(50);
      while (watch.statistics().probeNanos() == 0 && System.nanoTime() < end) {
        Thread.onSpinWait();
      }
      assertThat(watch.statistics().probeNanos()).isPositive();
    }
  }
}
