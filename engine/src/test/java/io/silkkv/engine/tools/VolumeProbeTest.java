package io.silkkv.engine.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** On files in memory; every reading of the clock lets a millisecond pass. */
class VolumeProbeTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final int MILLIS = 100;

  private final AtomicLong time = new AtomicLong();
  private final FaultInjectingFileSystem files = new FaultInjectingFileSystem(new MemFileSystem());
  private final VolumeProbe probe =
      new VolumeProbe(files, () -> time.addAndGet(1_000_000), new SplittableRandom(1));

  @BeforeEach
  void make() throws IOException {
    files.createDirectories(DIRECTORY);
  }

  @Test
  void itsPartsEndInTimeAndLeaveNothingBehind() throws IOException {
    VolumeProbe.Result found = probe.run(DIRECTORY, MILLIS);
    // Each request reads the clock once: 128 KiB a millisecond, whatever the direction.
    assertThat(found.writes()).isBetween(80e6, 140e6);
    assertThat(found.reads()).isBetween(80e6, 140e6);
    assertThat(found.both()).isBetween(80e6, 140e6);
    // The last clock reading of each of the many readers is followed by no request.
    assertThat(found.iops()).isBetween(500.0, 1000.0);
    assertThat(time.get()).isBetween(4 * MILLIS * 1_000_000L, 5 * MILLIS * 1_000_000L);
    assertThat(files.list(DIRECTORY)).isEmpty();
  }

  @Test
  void aSlowFirstOpenIsNotTakenForASlowVolume() throws IOException {
    Map<String, Long> loaded = new ConcurrentHashMap<>();
    FileSystem cold =
        new ForwardingFileSystem(files) {
          @Override
          public WritableFile createUncached(Path file, IoClass why) throws IOException {
            loaded.computeIfAbsent("writer", code -> time.addAndGet(1_000_000_000));
            return super.createUncached(file, why);
          }

          @Override
          public ReadableFile openUncached(Path file) throws IOException {
            loaded.computeIfAbsent("reader", code -> time.addAndGet(1_000_000_000));
            return super.openUncached(file);
          }
        };
    VolumeProbe.Result found =
        new VolumeProbe(cold, () -> time.addAndGet(1_000_000), new SplittableRandom(1))
            .run(DIRECTORY, MILLIS);
    assertThat(found.writes()).isBetween(80e6, 140e6);
    assertThat(found.reads()).isBetween(80e6, 140e6);
  }

  @Test
  void aFullVolumeIsToldAndNothingStays() {
    files.failAt(Operation.WRITE, 50);
    assertThatThrownBy(() -> probe.run(DIRECTORY, MILLIS))
        .isInstanceOf(FaultInjectingFileSystem.InjectedFault.class);
    assertThat(files).satisfies(all -> assertThat(all.list(DIRECTORY)).isEmpty());
  }

  @Test
  void whatACrashLeftIsTakenAway() throws IOException {
    files.failWhen(call -> call.operation() == Operation.DELETE);
    assertThatThrownBy(() -> probe.run(DIRECTORY, MILLIS)).isInstanceOf(IOException.class);
    files.heal();
    assertThat(files.list(DIRECTORY)).isNotEmpty();
    assertThat(probe.run(DIRECTORY, MILLIS).both()).isPositive();
    assertThat(files.list(DIRECTORY)).isEmpty();
  }

  @Test
  void measurementsThatDoNotFitTogetherMakeABudgetAllTheSame() {
    long mb = 1_000_000;
    assertThat(DeviceBudget.measured(200e6, 200e6, 410e6))
        .isEqualTo(new DeviceBudget(200 * mb, 200 * mb, 400 * mb));
    assertThat(DeviceBudget.measured(500e6, 450e6, 400e6)).isEqualTo(DeviceBudget.shared(400 * mb));
    assertThat(DeviceBudget.measured(500e6, 100e6, 300e6))
        .isEqualTo(new DeviceBudget(300 * mb, 100 * mb, 300 * mb));
    assertThat(DeviceBudget.measured(0, Double.NaN, Double.POSITIVE_INFINITY).isUnknown())
        .isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "READ"})
  void aStallIsNotTakenForASlowVolume(Operation stalling) throws IOException {
    AtomicLong requests = new AtomicLong();
    files.failWhen(call -> {
      if (call.operation() == stalling && requests.incrementAndGet() == 5) {
        time.addAndGet(3_000_000_000L);
      }
      return false;
    });
    VolumeProbe.Result found = probe.run(DIRECTORY, MILLIS);
    assertThat(requests).hasValueGreaterThan(5);
    assertThat(found.writes()).isBetween(80e6, 140e6);
    assertThat(found.reads()).isBetween(80e6, 140e6);
    assertThat(files.list(DIRECTORY)).isEmpty();
  }
}
