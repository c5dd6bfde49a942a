package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A table with a damaged block: what depends on it fails by name, all else works. */
class EngineDamageTest {
  private static final EngineOptions OPTIONS =
      EngineFixture.TINY.toBuilder().set(EngineOption.SCRUB_PERIOD_SECONDS, 1000).build();

  private final MemFileSystem disk = new MemFileSystem();
  private final FaultInjectingFileSystem files = new FaultInjectingFileSystem(disk);

  private EngineFixture open(BackgroundJobs jobs) {
    return new EngineFixture(files, OPTIONS, jobs, 1);
  }

  private List<Path> tables() throws IOException {
    return disk.list(EngineFixture.DIRECTORY).stream()
        .filter(name -> name.endsWith(".sst"))
        .map(EngineFixture.DIRECTORY::resolve)
        .toList();
  }

  /** Two tables of level 0; the first one holds "a" and is damaged. */
  private Path damagedLevelZero(EngineFixture fixture) throws IOException {
    fixture.put("a", "1");
    fixture.rotate("");
    fixture.put("a", "2");
    fixture.rotate("");
    fixture.jobs.runOne(JobPool.FLUSH);
    fixture.jobs.runOne(JobPool.FLUSH);
    Path table = tables().get(0);
    disk.corrupt(table, 3, 0x40);
    return table;
  }

  @Test
  void damagedInputOfACompactionIsSetAsideAndTheEngineGoesOn() throws IOException {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      Path table = damagedLevelZero(fixture);
      fixture.jobs.runAll();
      assertThat(fixture.told.failures).isEmpty();
      assertThat(fixture.told.damages).hasSize(1);
      assertThat(fixture.told.damages.get(0))
          .hasMessageContaining(table.toString())
          .hasMessageContaining("restore this replica");
      assertThat(fixture.engine.stats().damagedTables()).isEqualTo(1);
      fixture.put("b", "1");
      fixture.rotate("");
      fixture.jobs.runAll();
      assertThat(fixture.get("b")).isEqualTo("1");
      assertThat(fixture.get("a")).as("the newer table has it").isEqualTo("2");
      assertThat(fixture.told.damages).as("told once").hasSize(1);
      assertThat(tables()).contains(table);
    }
  }

  @Test
  void everyStartAfterTheDamageServesTheRest() throws IOException {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      damagedLevelZero(fixture);
    }
    for (int start = 0; start < 3; start++) {
      try (EngineFixture fixture = open(BackgroundJobs.inline())) {
        assertThat(fixture.told.failures).isEmpty();
        assertThat(fixture.told.damages).hasSize(1);
        fixture.put("z" + start, "1");
        fixture.rotate("").join();
        assertThat(fixture.get("z" + start)).isEqualTo("1");
        assertThat(fixture.engine.acceptsWrites()).isTrue();
      }
    }
  }

  @Test
  void otherRangesAreStillCompactedWithoutWorkThatIsRepeated() throws IOException {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      for (int i = 0; i < 30; i++) {
        WriteBatch batch = new WriteBatch();
        for (int key = 0; key < 100; key++) {
          batch.put(Slice.utf8(String.format("key%05d", key)), Slice.wrap(new byte[50]));
        }
        fixture.write(batch);
        fixture.rotate("");
        fixture.jobs.runAll();
      }
      EngineStats.Level last = fixture.engine.stats().levels().get(6);
      assertThat(last.files()).isGreaterThan(3);
      Path damaged = tables().get(0);
      disk.corrupt(damaged, 3, 0x40);
      // Keys after all others overlap no damaged table.
      for (int i = 0; i < 20; i++) {
        fixture.put("other" + i % 3, "x".repeat(100));
        fixture.rotate("");
        fixture.jobs.runAll();
      }
      assertThat(fixture.told.failures).isEmpty();
      assertThat(fixture.engine.stats().levels().get(0).files())
          .isLessThan(OPTIONS.l0CompactionTrigger());
      assertThat(fixture.get("other1")).isEqualTo("x".repeat(100));
    }
  }

  /** Older tables sink below it; newer ones must stay above it, but are never many. */
  @Test
  void damagedTableOfLevelZeroKeepsNeitherOlderNorNewerOnesFromBeingMerged() throws IOException {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      for (int i = 0; i < 3; i++) {
        overwrite(fixture, i);
        fixture.jobs.runOne(JobPool.FLUSH);
      }
      Path damaged = tables().get(1);
      disk.corrupt(damaged, 3, 0x40);
      int most = 0;
      for (int i = 3; i < 200; i++) {
        overwrite(fixture, i);
        fixture.jobs.runAll();
        most = Math.max(most, fixture.engine.stats().levels().get(0).files());
        assertThat(fixture.engine.acceptsWrites()).isTrue();
      }
      assertThat(fixture.told.failures).isEmpty();
      assertThat(fixture.told.damages).hasSize(1);
      EngineStats stats = fixture.engine.stats();
      assertThat(stats.levels().get(6).files()).as("what was older").isEqualTo(1);
      assertThat(most).as("of 200").isLessThan(OPTIONS.get(EngineOption.L0_STOP_WRITES));
      assertThat(stats.writeAmplification()).as("each is written log2 of 200 times").isLessThan(13);
      for (int key = 0; key < 20; key++) {
        assertThat(fixture.get("key" + key)).isEqualTo("199 of " + key);
      }
    }
  }

  /** What comes later goes past it: it is merged a bounded number of times, and stays readable. */
  @Test
  void damagedTableOfTheBaseLevelDoesNotKeepLevelZeroFromBeingCompacted() throws IOException {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      overwriteWide(fixture, 0);
      overwriteWide(fixture, 1);
      assertThat(fixture.engine.stats().levels().get(6).files()).isGreaterThan(4);
      Path damaged = tables().get(2);
      disk.corrupt(damaged, 3, 0x40);
      int most = 0;
      for (int i = 2; i < 100; i++) {
        overwriteWide(fixture, i);
        most = Math.max(most, fixture.engine.stats().levels().get(0).files());
        assertThat(fixture.engine.acceptsWrites()).isTrue();
      }
      EngineStats stats = fixture.engine.stats();
      long all = stats.levels().stream().mapToLong(EngineStats.Level::bytes).sum();

      assertThat(fixture.told.failures).isEmpty();
      assertThat(fixture.told.damages).hasSize(1);
      assertThat(tables()).contains(damaged);
      assertThat(most).isLessThanOrEqualTo(OPTIONS.l0CompactionTrigger() + 1);
      assertThat(stats.levels().get(0).compacted().jobs()).as("merges within level 0").isZero();
      assertThat(all).as("one version of each key, and the damaged ones").isLessThan(100_000);
      assertThat(stats.writeAmplification()).as("of 100 times the same keys").isLessThan(8);
      for (int key = 0; key < 300; key++) {
        assertThat(fixture.get(String.format("wide%05d", key))).startsWith("99 of " + key + " ");
      }
    }
  }

  private static void overwriteWide(EngineFixture fixture, int round) {
    WriteBatch batch = new WriteBatch();
    for (int key = 0; key < 300; key++) {
      batch.put(
          Slice.utf8(String.format("wide%05d", key)),
          Slice.utf8(round + " of " + key + " " + "x".repeat(40)));
    }
    fixture.write(batch);
    fixture.rotate("");
    fixture.jobs.runAll();
  }

  private static void overwrite(EngineFixture fixture, int round) {
    WriteBatch batch = new WriteBatch();
    for (int key = 0; key < 20; key++) {
      batch.put(Slice.utf8("key" + key), Slice.utf8(round + " of " + key));
      batch.put(Slice.utf8("round" + round + "key" + key), Slice.utf8("x"));
    }
    fixture.write(batch);
    fixture.rotate("");
  }

  @Test
  void scrubFindsDamageThatNobodyHasRead() throws IOException {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      for (String key : List.of("a", "b", "c")) {
        fixture.put(key, "x".repeat(3000));
        fixture.rotate("");
        fixture.jobs.runAll();
      }
      List<Path> tables = tables();
      disk.corrupt(tables.getLast(), 3, 0x40);
      for (int second = 0; second < 1100; second++) {
        fixture.nanoTime.addAndGet(TimeUnit.SECONDS.toNanos(1));
        fixture.resources.ticker().tick();
        fixture.jobs.runOne(JobPool.SCRUB);
      }
      fixture.jobs.runAll();
      EngineStats stats = fixture.engine.stats();
      assertThat(stats.damagedTables()).isEqualTo(1);
      assertThat(fixture.told.damages).hasSize(1);
      long all = stats.levels().stream().mapToLong(EngineStats.Level::bytes).sum();
      assertThat(stats.scrubbedBytes())
          .as("one round in its period, spread evenly")
          .isBetween(all, 2 * all);
      assertThatThrownBy(() -> fixture.get("c")).isInstanceOf(CorruptionException.class);
      assertThat(fixture.get("a")).hasSize(3000);
    }
  }

  @Test
  void inputOfACompactionThatCannotBeReadIsSetAsideAndTheEngineGoesOn() throws IOException {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      fixture.put("a", "1");
      fixture.rotate("");
      fixture.put("a", "2");
      fixture.rotate("");
      fixture.jobs.runOne(JobPool.FLUSH);
      fixture.jobs.runOne(JobPool.FLUSH);
      Path table = tables().get(0);
      files.failWhen(call -> call.operation() == Operation.READ && call.path().equals(table));
      fixture.jobs.runAll();
      assertThat(fixture.told.failures).isEmpty();
      assertThat(fixture.told.damages).hasSize(1);
      assertThat(fixture.told.damages.get(0))
          .hasMessageContaining(table.toString())
          .hasMessageContaining("cannot be read");
      fixture.put("b", "1");
      fixture.rotate("");
      fixture.jobs.runAll();
      assertThat(fixture.get("b")).isEqualTo("1");
      assertThat(fixture.get("a")).as("the newer table has it").isEqualTo("2");
    }
  }

  @Test
  void scrubFindsATableThatCannotBeRead() {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      fixture.put("a", "1");
      fixture.rotate("");
      fixture.jobs.runAll();
      fixture.nanoTime.addAndGet(TimeUnit.SECONDS.toNanos(500));
      fixture.resources.ticker().tick();
      files.failWhen(call -> call.operation() == Operation.READ);
      assertThat(fixture.jobs.runOne(JobPool.SCRUB)).isTrue();
      files.heal();
      fixture.jobs.runAll();
      assertThat(fixture.engine.stats().damagedTables()).isEqualTo(1);
      assertThat(fixture.told.damages).hasSize(1);
      assertThat(fixture.told.failures).isEmpty();
    }
  }

  @Test
  void scrubReturnsToOldTablesWhileNewOnesKeepComing() throws IOException {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      for (int flush = 0; flush < 20; flush++) {
        fixture.put("k" + flush, "1");
        fixture.rotate("");
        fixture.jobs.runOne(JobPool.FLUSH);
        fixture.nanoTime.addAndGet(TimeUnit.SECONDS.toNanos(500));
        fixture.resources.ticker().tick();
        fixture.jobs.runOne(JobPool.SCRUB);
        if (flush == 0) {
          disk.corrupt(tables().get(0), 3, 0x40);
        }
      }
      assertThat(fixture.engine.stats().damagedTables()).isEqualTo(1);
    }
  }
}
