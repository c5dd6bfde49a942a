package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.ingest.BuiltTable;
import io.silkkv.engine.ingest.TableBuilder;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.tools.EngineInspector;
import io.silkkv.engine.version.Levels;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * What the model and crash tests do not see of an ingest: its cost, admission, and other readers of
 * its files.
 */
class EngineIngestTest {
  private final MemFileSystem disk = new MemFileSystem();
  private final FaultInjectingFileSystem files = new FaultInjectingFileSystem(disk);
  private final EngineFixture fixture =
      new EngineFixture(
          files,
          EngineFixture.TINY.toBuilder()
              .set(EngineOption.COMPRESSION, TierCompression.all(Compression.ZSTD))
              .build(),
          BackgroundJobs.manual(),
          1);

  @AfterEach
  void close() {
    assertThat(fixture.told.failures).isEmpty();
    fixture.close();
  }

  private Path build(String prefix) throws IOException {
    Path file = Path.of("/data/" + prefix);
    try (TableBuilder builder = new TableBuilder(files, file)) {
      for (int i = 100; i < 600; i++) {
        builder.add(Slice.utf8(prefix + i), Slice.utf8("value " + i));
      }
      assertThat(builder.finish()).isEqualTo(BuiltTable.read(files, file, (key, value) -> {}));
    }
    return file;
  }

  private void ingest(Path table) {
    LogPosition last = fixture.engine.applied();
    fixture.engine.ingest(
        new WriteBatch(),
        table,
        new LogPosition(1, last.index() + 1, last.sequence() + 1),
        new byte[0]);
  }

  @Test
  void anIngestWritesNoFileAndNeedsTheStagedOneUntilItsFlush() throws IOException {
    Path table = build("a");
    long before = files.mutations();
    ingest(table);
    assertThat(files.mutations()).isEqualTo(before);
    assertThat(fixture.get("a100")).isEqualTo("value 100");
    assertThat(fixture.engine.acceptsIngest()).isFalse();

    fixture.jobs.runAll();
    files.delete(table);
    fixture.reopen();
    assertThat(fixture.get("a599")).isEqualTo("value 599");
  }

  @Test
  void tablesThatOverlapNothingChangeLevelWithoutARewrite() throws IOException {
    for (char prefix = 'a'; prefix <= 'z'; prefix++) {
      ingest(build(String.valueOf(prefix)));
      fixture.jobs.runAll();
    }
    assertThat(fixture.engine.stats().levels().get(Levels.LAST).files()).isGreaterThan(10);
    assertThat(tables())
        .hasSize(26)
        .allSatisfy(table ->
            assertThat(BuiltTable.read(files, table, (key, value) -> {}).entries()).isEqualTo(500));
    assertThat(new EngineInspector(files).verify(EngineFixture.DIRECTORY, progress -> {}))
        .isEmpty();
  }

  @Test
  void tablesBetweenLiveWritesChangeLevelWithoutARewriteUnlessAKeyFallsIntoThem()
      throws IOException {
    for (char prefix = 'b'; prefix < 'z'; prefix++) {
      fixture.put("a", "before " + prefix);
      fixture.put("z", "behind " + prefix);
      ingest(build(String.valueOf(prefix)));
      if (prefix == 'd') {
        fixture.put("d300", "later");
      }
      fixture.jobs.runAll();
    }
    fixture.reopen();

    List<String> intact = new ArrayList<>();
    for (Path table : tables()) {
      try {
        intact.add(BuiltTable.read(files, table, (key, value) -> {}).first().toString());
      } catch (EngineException rewritten) {
        assertThat(rewritten).hasMessageContaining("not built for an ingest");
      }
    }
    assertThat(intact).hasSize(23).noneMatch(first -> first.contains("d100"));
    assertThat(fixture.engine.stats().levels().get(Levels.LAST).files()).isGreaterThan(10);
    assertThat(fixture.get("z")).isEqualTo("behind y");
    assertThat(fixture.get("b100")).isEqualTo("value 100");
    assertThat(fixture.get("d300")).isEqualTo("later");
    assertThat(new EngineInspector(files).verify(EngineFixture.DIRECTORY, progress -> {}))
        .isEmpty();
  }

  @Test
  void ingestsWaitForCompactionBeforeWritesDo() throws IOException {
    for (char prefix = 'a'; fixture.engine.acceptsIngest(); prefix++) {
      fixture.put("live", "value");
      ingest(build(String.valueOf(prefix)));
      fixture.jobs.runOne(JobPool.FLUSH);
    }
    assertThat(fixture.engine.acceptsWrites()).isTrue();
    fixture.jobs.runAll();
    assertThat(fixture.engine.acceptsIngest()).isTrue();
  }

  @Test
  void aMergeKeepsTheVersionsOfLinkedAndOfCutTables() throws IOException {
    ingest(build("a"));
    ingest(build("b"));
    fixture.jobs.runAll();
    Path checkpoint = Path.of("/data/checkpoint");
    Path merged = Path.of("/data/merged");
    LogPosition position = fixture.engine.checkpoint(checkpoint);
    EngineMerge.write(
        fixture.resources,
        fixture.options,
        List.of(new EngineMerge.Part(checkpoint, Slice.utf8("a"), Slice.utf8("b300"))),
        merged,
        position,
        new byte[0]);

    try (StorageEngine engine =
        LsmEngine.open(merged, fixture.options, fixture.resources, fixture.told)) {
      assertThat(engine.get(Slice.utf8("a100")).version()).isEqualTo(1);
      assertThat(engine.get(Slice.utf8("b299")).version()).isEqualTo(2);
      assertThat(engine.get(Slice.utf8("b300"))).isNull();
    }
  }

  @Test
  void aMissingOrOrdinaryTableChangesNothing() throws IOException {
    LogPosition position = fixture.put("a", "1");
    fixture.rotate("");
    fixture.jobs.runAll();
    Path flushed = tables().get(0);

    assertThatThrownBy(() -> ingest(Path.of("/data/none"))).isInstanceOf(CorruptionException.class);
    assertThatThrownBy(() -> ingest(flushed)).hasMessageContaining("not built for an ingest");
    assertThatThrownBy(() -> BuiltTable.read(files, flushed, (key, value) -> {}))
        .hasMessageContaining("not built for an ingest");
    assertThat(fixture.engine.applied()).isEqualTo(position);
    assertThat(fixture.engine.acceptsWrites()).isTrue();
  }

  @Test
  void aKeyCannotBeAddedTwice() throws IOException {
    try (TableBuilder builder = new TableBuilder(files, Path.of("/data/twice"))) {
      builder.add(Slice.utf8("a"), Slice.EMPTY);
      assertThatThrownBy(() -> builder.add(Slice.utf8("a"), Slice.EMPTY))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  private List<Path> tables() throws IOException {
    return files.list(EngineFixture.DIRECTORY).stream()
        .filter(name -> name.endsWith(".sst"))
        .map(EngineFixture.DIRECTORY::resolve)
        .toList();
  }
}
