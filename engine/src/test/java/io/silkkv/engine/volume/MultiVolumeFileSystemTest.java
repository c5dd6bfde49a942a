package io.silkkv.engine.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.VolumeException;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.CrashRecorder;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.TestVolumes;
import io.silkkv.engine.testkit.TestVolumes.Layout;
import io.silkkv.engine.volume.VolumeStatistics.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MultiVolumeFileSystemTest {
  private static final Layout FOUR = new Layout(4, TablePlacement.ROUND_ROBIN, 0);
  private static final int TABLE_BYTES = 200_000;

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private final FaultInjectingFileSystem faulty = new FaultInjectingFileSystem(disk);
  private final AtomicLong time = new AtomicLong();
  private TestVolumes volumes;
  private FileSystem files = disk;

  private void start(Layout layout) {
    volumes = new TestVolumes(faulty, layout, time, seeded.seed());
    files = volumes.volumes().files();
  }

  private static Path table(int number) {
    return TestVolumes.ROOT.resolve(number + ".sst");
  }

  private static byte[] content(int number) {
    byte[] bytes = new byte[TABLE_BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return bytes;
  }

  private void write(int from, int to) throws IOException {
    for (int number = from; number < to; number++) {
      try (WritableFile file = files.createUncached(table(number), IoClass.FLUSH)) {
        file.write(ByteBuffer.wrap(content(number)));
        file.sync();
      }
    }
    files.syncDirectory(TestVolumes.ROOT);
  }

  private static byte[] read(ReadableFile file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
    file.read(0, bytes, IoClass.CLIENT_READ);
    return bytes.array();
  }

  private static void assertIntact(FileSystem files, int tables) throws IOException {
    for (int number = 0; number < tables; number++) {
      try (ReadableFile file = files.openUncached(table(number))) {
        assertThat(read(file)).isEqualTo(content(number));
      }
    }
  }

  private List<Integer> counts() throws IOException {
    List<Integer> counts = new ArrayList<>();
    for (int i = 0; i < volumes.volumes().all().size(); i++) {
      counts.add(TestVolumes.pool(i).tables(disk).size());
      assertThat(volumes.get(i).statistics().tableBytes())
          .isEqualTo((long) counts.get(i) * TABLE_BYTES);
    }
    return counts;
  }

  @Test
  void formatsAreFixed() throws IOException {
    UUID id = new UUID(1, 2);
    assertThat(new String(TableReference.bytes(id), StandardCharsets.US_ASCII))
        .isEqualTo("silkkv-table 00000000-0000-0001-0000-000000000002 a52455d3\n");
    VolumeList list = new VolumeList(List.of(new VolumeList.Entry(id, Path.of("/mnt/a b"), true)));
    assertThat(new String(list.bytes(), StandardCharsets.UTF_8))
        .isEqualTo(
            "silkkv-volumes 1\ndrained 00000000-0000-0001-0000-000000000002 /mnt/a b\nend\n");
    store(list);
    assertThat(VolumeList.read(disk, TestVolumes.ROOT)).isEqualTo(list);
    disk.truncate(VolumeList.file(TestVolumes.ROOT), "silkkv-volumes 1\n".length());
    assertThatThrownBy(() -> VolumeList.read(disk, TestVolumes.ROOT))
        .hasMessageContaining("damaged");
  }

  private void store(VolumeList list) throws IOException {
    disk.createDirectories(TestVolumes.pool(0).directory());
    try (WritableFile file = disk.create(VolumeList.file(TestVolumes.ROOT), IoClass.METADATA)) {
      file.write(ByteBuffer.wrap(list.bytes()));
    }
  }

  @Test
  void aTableGoesWithItsLastNameAndReader() throws IOException {
    start(FOUR);
    write(0, 2);
    files.link(table(1), table(7));
    start(FOUR);
    files.delete(table(1));
    assertThat(files.size(table(7))).isEqualTo(TABLE_BYTES);
    try (ReadableFile open = files.open(table(7))) {
      files.rename(table(0), table(7));
      assertThat(read(open)).isEqualTo(content(1));
      assertThat(counts()).containsExactly(1, 1, 0, 0);
    }
    assertThat(counts()).containsExactly(1, 0, 0, 0);
  }

  @Test
  void aStartSweepsOrphansButNotIfItCannotSeeAllReferences() throws IOException {
    start(FOUR);
    write(0, 4);
    disk.delete(table(2));
    faulty.failAt(Operation.READ, 2);
    assertThatThrownBy(() -> start(FOUR)).isInstanceOf(EngineIoException.class);
    assertThat(counts()).containsExactly(1, 1, 1, 1);
    start(FOUR);
    assertThat(counts()).containsExactly(1, 1, 0, 1);
  }

  @Test
  void aFailedSyncIsNotRepeatedAndItsVolumeRests() throws IOException {
    start(FOUR);
    write(0, 1);
    faulty.failWhen(
        call -> call.operation() == Operation.SYNC && call.path().startsWith("/volume1"));
    assertThatThrownBy(() -> write(1, 2))
        .isInstanceOf(VolumeException.class)
        .hasMessageContaining("/volume1");
    files.delete(table(1));
    write(1, 7);
    assertThat(counts()).containsExactly(3, 0, 2, 2);
    assertThat(volumes.get(1).statistics().state()).isEqualTo(State.FAILING);
    time.addAndGet(TableVolume.PENALTY_NANOS);
    assertThat(volumes.get(1).statistics().state()).isEqualTo(State.OK);
  }

  @Test
  void fullAndSlowVolumesGetNothingAndAFullOneIsRelieved() throws IOException {
    start(FOUR);
    write(0, 4);
    volumes.set(0, TestVolumes.FULL);
    volumes.set(1, new VolumeSpace(1 << 30, 1 << 29, 0, true));
    write(4, 8);
    assertThat(counts()).containsExactly(1, 1, 3, 3);
    volumes.move();
    assertThat(counts()).startsWith(0, 1);
    assertIntact(files, 8);

    files.delete(table(1));
    assertThat(counts()).as("nobody waits for the slow one").startsWith(0, 1);
    volumes.set(1, TestVolumes.ROOMY);
    volumes.move();
    assertThat(counts()).startsWith(0, 0);
  }

  @Test
  void aVolumeIsDrainedUnderItsReaders() throws IOException {
    start(FOUR);
    write(0, 8);
    start(new Layout(4, TablePlacement.OVERLAP, 2));
    try (ReadableFile open = files.openUncached(table(2))) {
      assertThat(read(open)).isEqualTo(content(2));
      volumes.move();
      assertThat(read(open)).isEqualTo(content(2));
    }
    assertThat(counts().get(2)).isZero();
    assertThat(volumes.drained()).containsExactly(TestVolumes.path(2));
    assertIntact(files, 8);
  }

  @Test
  void noCrashLosesATableWhileVolumesAreAddedDrainedAndRemoved() throws IOException {
    disk.createDirectories(TestVolumes.ROOT);
    write(0, 2);
    CrashRecorder recorder = new CrashRecorder(disk, seeded, 1);
    volumes = new TestVolumes(recorder.files(), new Layout(2, TablePlacement.OVERLAP, 0), time, 1);
    volumes.fillOnly(0);
    volumes.move();
    assertThat(counts()).containsExactly(0, 2);
    volumes = new TestVolumes(recorder.files(), new Layout(2, TablePlacement.OVERLAP, 1), time, 1);
    volumes.move();
    new PoolConversion(recorder.files(), TestVolumes.ROOT).toPlainTables();
    assertIntact(disk, 2);
    assertThat(disk.list(TestVolumes.pool(0).directory())).isEmpty();

    for (MemFileSystem left : recorder.take()) {
      assertIntact(new TestVolumes(left, FOUR, time, 1).volumes().files(), 2);
    }
  }

  @Test
  void aNewTableAvoidsTheVolumesThatOverlapIt() throws IOException {
    start(FOUR);
    write(0, 4);
    start(new Layout(4, TablePlacement.OVERLAP, 0));
    Map<Path, Double> overlap = Map.of(table(0), 1.0, table(1), 0.7, table(2), 0.3, table(3), 1.0);
    for (Path table : overlap.keySet()) {
      var _ = files.open(table);
    }
    ((MultiVolumeFileSystem) files).createTable(table(4), IoClass.DEEP, () -> overlap).close();
    assertThat(volumes.get(2).statistics().tables()).isEqualTo(2);
  }

  @Test
  void aHotTableGetsCopiesWhichShareItsReadsAndOutliveItsVolume() throws IOException {
    start(FOUR);
    write(0, 40);
    // Each read of a pool takes a second.
    faulty.failWhen(call -> {
      time.addAndGet(call.operation() == Operation.READ ? 1_000_000_000 : 0);
      return false;
    });
    try (ReadableFile hot = files.openUncached(table(1))) {
      readOften(hot, 20);

      faulty.heal();
      for (int i = 0; i < 20; i++) {
        volumes.move();
      }
      assertThat(counts()).as("copies are bounded").containsExactly(11, 10, 11, 11);
      long before = volumes.get(1).statistics().readBytes();
      assertThat(read(hot)).isEqualTo(content(1));
      assertThat(volumes.get(1).statistics().readBytes()).isEqualTo(before);

      volumes.get(1).giveUp();
      assertThat(read(hot)).isEqualTo(content(1));
      try (ReadableFile cold = files.openUncached(table(5))) {
        assertThatThrownBy(() -> read(cold)).hasMessageContaining("[/volume1] is dead");
      }
    }
  }

  private void readOften(ReadableFile file, int times) throws IOException {
    for (int i = 0; i < times; i++) {
      assertThat(read(file)).hasSize(TABLE_BYTES);
    }
    volumes.volumes().sample();
  }

  @Test
  void offlineToolsFollowReferencesAndNameAMissingVolume() throws IOException {
    start(FOUR);
    write(0, 2);
    UUID token = new UUID(1, 2);
    store(
        new VolumeList(
            List.of(
                new VolumeList.Entry(token, TestVolumes.path(1), false),
                new VolumeList.Entry(token, TestVolumes.path(2), false))));
    FileSystem offline = new OfflineFileSystem(disk);
    assertIntact(offline, 2);
    disk.rename(TestVolumes.path(1), Path.of("/elsewhere"));
    assertThatThrownBy(() -> offline.open(table(1))).hasMessageContaining("[/volume1]; mount");
  }
}
