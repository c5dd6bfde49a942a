package io.silkkv.raftsm.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.ingest.BuiltTable;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.testkit.CrashRecorder;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.router.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StagedTablesTest {
  private static final Path DIRECTORY = Path.of("/data/staged");

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem files = new MemFileSystem();
  private long space = Long.MAX_VALUE;
  private final StagedTables staged = open(files);
  private final TestTable table;

  StagedTablesTest() throws IOException {
    table = TestTable.of(1, "v", "a", "b");
  }

  private StagedTables open(FileSystem disk) {
    return new StagedTables(disk, DIRECTORY, () -> space);
  }

  private void age(int times) {
    for (int i = 0; i < times; i++) {
      staged.age();
    }
    staged.sweep();
  }

  @Test
  void aCrashLeavesAnIntactTableOrNone() throws IOException {
    CrashRecorder recorder = new CrashRecorder(files, seeded, 3);
    table.stage(open(recorder.files()));
    assertThat(open(files.crashCloneLosingAll()).has(table.ingest())).isTrue();

    for (MemFileSystem crash : recorder.take()) {
      StagedTables next = open(crash);
      table.stage(next);
      next.sweep();
      assertThat(crash.list(DIRECTORY)).hasSize(1);
      assertThat(
              BuiltTable.read(
                  crash, DIRECTORY.resolve(crash.list(DIRECTORY).get(0)), (key, value) -> {}))
          .isEqualTo(table.summary());
    }
  }

  @Test
  void whatIsNotTheAnnouncedTableIsRefusedAndLeavesNothing() throws IOException {
    List<Slice> wrong =
        new ArrayList<>(
            List.of(
                table.bytes().slice(0, 9),
                TestTable.of(1, "w", "a", "b").bytes(),
                TestTable.of(1, "longer", "a", "b").bytes()));
    for (int i = 0; i < table.bytes().length(); i++) {
      byte[] flipped = table.bytes().toByteArray();
      flipped[i] ^= 1;
      wrong.add(Slice.wrap(flipped));
    }
    for (Slice bytes : wrong) {
      assertThatThrownBy(() -> new TestTable(table.id(), table.summary(), bytes).stage(staged))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(table.id().toString());
    }
    assertThatThrownBy(() -> TestTable.of(2, "v", "").stage(staged))
        .hasMessageContaining("empty key");
    assertThatThrownBy(() -> TestTable.of(2, "v", "k".repeat(20_000)).stage(staged))
        .hasMessageContaining("20000 bytes");

    staged.sweep();
    assertThat(files.list(DIRECTORY)).isEmpty();
    assertThat(staged.bytes()).isZero();
  }

  @Test
  void otherContentUnderTheSameIdIsAnotherTable() throws IOException {
    table.stage(staged);
    assertThat(staged.has(TestTable.of(1, "w", "a", "b").ingest())).isFalse();
  }

  @Test
  void aTableGoesWhenItsLeaseEnds() throws IOException {
    table.stage(staged);
    TestTable.of(2, "v", "c").stage(staged);
    staged.discard(table.id(), table.summary());
    age(StagedTables.DISCARDED_LEASE - 1);
    assertThat(files.list(DIRECTORY)).hasSize(2);
    age(1);
    assertThat(files.list(DIRECTORY)).hasSize(1);
    age(StagedTables.LEASE);
    assertThat(files.list(DIRECTORY)).isEmpty();
  }

  @Test
  void uploadsCountAgainstTheDiskAndTheLimit() throws IOException {
    long size = StagedTables.MAX_TABLE_BYTES;
    var large = new TableSummary(Slice.utf8("a"), Slice.utf8("a"), 1, size, 0);
    space = 3 * size;
    StagedTables.Upload first = staged.begin(table.id(), large, Limits.DEFAULT);
    assertThatThrownBy(() -> staged.begin(table.id(), large, Limits.DEFAULT))
        .isInstanceOf(StagedTables.FullException.class);
    space = Long.MAX_VALUE;
    while (staged.bytes() < StagedTables.MAX_BYTES) {
      var _ = staged.begin(table.id(), large, Limits.DEFAULT);
    }
    assertThatThrownBy(() -> table.stage(staged)).isInstanceOf(StagedTables.FullException.class);

    first.close();
    staged.sweep();
    table.stage(staged);
  }
}
