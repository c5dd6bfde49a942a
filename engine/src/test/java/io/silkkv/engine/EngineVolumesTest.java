package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.ingest.TableBuilder;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.TestVolumes;
import io.silkkv.engine.volume.TablePlacement;
import io.silkkv.engine.volume.TableVolume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An engine on four volumes, of which one fails. */
class EngineVolumesTest {
  private static final int KEYS = 300;

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private final FaultInjectingFileSystem files = new FaultInjectingFileSystem(disk);
  private final EngineModel model = new EngineModel();

  private EngineFixture open(TablePlacement placement) {
    var layout = new TestVolumes.Layout(4, placement, 0);
    return new EngineFixture(
        files, EngineFixture.TINY, BackgroundJobs.manual(), seeded.seed(), 16 << 10, layout);
  }

  private void write(EngineFixture fixture, int flushes) {
    for (int i = 0; i < flushes * 10; i++) {
      fixture.apply(model.append(EngineModel.randomBatch(seeded.random(), KEYS)));
      if (i % 10 == 9) {
        fixture.rotate("");
        fixture.jobs.runAll();
      }
    }
  }

  private void assertIntact(EngineFixture fixture) {
    assertThat(fixture.told.failures).isEmpty();
    assertThat(fixture.engine.flushed()).isEqualTo(model.last());
    try (ReadView view = fixture.engine.view()) {
      EngineModel.assertShows(view, model.state());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE", "WRITE", "SYNC", "SYNC_DIRECTORY"})
  void flushesAndCompactionsWriteElsewhereWhenAVolumeFails(Operation operation) {
    AtomicInteger failed = new AtomicInteger();
    try (EngineFixture fixture = open(TablePlacement.ROUND_ROBIN)) {
      files.failWhen(call ->
          call.operation() == operation
              && call.path().startsWith(TestVolumes.path(2))
              && failed.incrementAndGet() > 0);
      for (int round = 0; round < 30; round++) {
        write(fixture, 1);
        fixture.nanoTime.addAndGet(TimeUnit.MINUTES.toNanos(1));
      }
      assertThat(failed).hasValueGreaterThan(5);
      assertThat(fixture.engine.stats().compactions()).isPositive();
      assertThat(fixture.volumes.get(2).statistics().tables()).isZero();
      assertThat(fixture.told.damages).isEmpty();
      assertIntact(fixture);
    }
  }

  @Test
  void aDeadVolumeIsDamageWithoutAnyReadAndNoFailure() {
    try (EngineFixture fixture = open(TablePlacement.ROUND_ROBIN)) {
      write(fixture, 20);
      // Compactions may have left tables on the first volume only.
      for (int i = 0; i < 2; i++) {
        fixture.apply(model.append(new WriteBatch().put(Slice.utf8("k"), Slice.utf8("u"))));
        fixture.rotate("");
        fixture.jobs.runOne(JobPool.FLUSH);
      }
      fixture.volumes.volumes().all().subList(1, 4).forEach(TableVolume::giveUp);
      fixture.apply(model.append(new WriteBatch().put(Slice.utf8("k"), Slice.utf8("v"))));
      fixture.resources.ticker().tick();
      fixture.jobs.runOne(JobPool.NOTICE);
      assertThat(fixture.told.damages).singleElement().asString().contains("/volume", "is dead");
      write(fixture, 3);
      assertThat(fixture.told.failures).isEmpty();
    }
    try (EngineFixture mended = open(TablePlacement.ROUND_ROBIN)) {
      assertIntact(mended);
    }
  }

  @Test
  void anIngestWhoseVolumeDiesBeforeItsFlushIsNoFailure() throws IOException {
    try (EngineFixture fixture = open(TablePlacement.ROUND_ROBIN)) {
      fixture.volumes.fillOnly(0);
      Path built = Path.of("/built");
      try (TableBuilder builder = new TableBuilder(disk, built)) {
        builder.add(Slice.utf8("k"), Slice.utf8("v"));
        var _ = builder.finish();
      }
      Path staged = TestVolumes.ROOT.resolve("staged.sst");
      try (ReadableFile from = disk.open(built);
          WritableFile to = fixture.resources.files().createUncached(staged, IoClass.TRANSFER)) {
        ByteBuffer bytes = ByteBuffer.allocate((int) from.size());
        from.read(0, bytes, IoClass.TRANSFER);
        to.write(bytes.flip());
        to.sync();
      }
      fixture.engine.ingest(new WriteBatch(), staged, new LogPosition(1, 0, 1), new byte[0]);
      fixture.volumes.get(1).giveUp();
      fixture.jobs.runAll();
      fixture.resources.ticker().tick();
      fixture.jobs.runAll();

      assertThat(fixture.told.failures).isEmpty();
      assertThat(fixture.told.damages).hasSize(1);
      assertThat(fixture.engine.flushed().index()).isZero();
    }
  }

  @Test
  void tablesOfLevelZeroWithTheSameKeysGoToDifferentVolumes() {
    try (EngineFixture fixture = open(TablePlacement.OVERLAP)) {
      for (int i = 0; i < 4; i++) {
        fixture.put("a", "v");
        fixture.put("z", "v");
        fixture.rotate("");
        fixture.jobs.runOne(JobPool.FLUSH);
      }
      assertThat(fixture.volumes.volumes().all()).allMatch(each -> each.statistics().tables() == 1);
    }
  }
}
