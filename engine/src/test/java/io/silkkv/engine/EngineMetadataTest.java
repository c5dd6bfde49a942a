package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiry deletes keys on the word of reads that fetch no value, so these must match full reads. */
class EngineMetadataTest {
  private static final int KEYS = 40;

  @RegisterExtension final Seeded seeded = new Seeded();

  private final long[] changedAt = new long[KEYS];

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readsWithoutValuesAgreeWithFullReads(boolean keyVersions) {
    RandomGenerator random = seeded.random();
    List<JobPool> pools = List.of(JobPool.values());
    EngineOptions options =
        EngineFixture.BLOBS.toBuilder().set(EngineOption.KEY_VERSIONS, keyVersions).build();
    try (var fixture =
        new EngineFixture(new MemFileSystem(), options, BackgroundJobs.manual(), 1)) {
      for (int round = 0; round < 400; round++) {
        change(fixture, random);
        if (random.nextInt(8) == 0) {
          fixture.rotate("");
        }
        JobPool pool = random.nextBoolean() ? JobPool.FLUSH : pools.get(round % pools.size());
        boolean _ = fixture.jobs.runOne(pool);
        check(fixture.engine, fixture.engine.applied().sequence() - random.nextInt(10));
      }
    }
  }

  private void change(EngineFixture fixture, RandomGenerator random) {
    int at = random.nextInt(KEYS - 2);
    Slice value = Slice.wrap(new byte[random.nextInt(random.nextInt(50) == 0 ? 40_000 : 60)]);
    LogPosition last = fixture.engine.applied();
    var next = new LogPosition(1, last.index() + 1, last.sequence() + 1);
    WriteBatch batch = new WriteBatch().at(next.index());
    TreeMap<Slice, Slice> ingested = new TreeMap<>();
    int kind = random.nextInt(12);
    switch (kind) {
      case 0 -> batch.deleteRange(key(at), key(at + 3));
      case 1 -> ingested.put(key(at), value);
      case 2, 3 -> batch.delete(key(at));
      case 4, 5, 6 -> batch.add(new WriteBatch.Put(key(at), value, next.index() + 20));
      default -> batch.put(key(at), value);
    }
    Arrays.fill(changedAt, at, at + (kind == 0 ? 3 : 1), next.sequence());
    fixture.apply(new EngineModel.Entry(batch, ingested, next));
  }

  private void check(StorageEngine engine, long since) {
    Map<Slice, Long> ttls = new TreeMap<>();
    try (ReadView view = engine.view();
        Cursor cursor = view.expiring(Slice.EMPTY)) {
      for (cursor.first(); cursor.valid(); cursor.next()) {
        ttls.put(cursor.key().copy(), cursor.expiresAt());
      }
    }
    for (int i = 0; i < KEYS; i++) {
      VersionedValue full = engine.stored(key(i));
      assertThat(engine.metadata(key(i)))
          .isEqualTo(
              full == null
                  ? null
                  : new KeyMetadata(full.version(), full.expiresAt(), full.value().length()));
      assertThat(ttls.getOrDefault(key(i), 0L)).isEqualTo(full == null ? 0 : full.expiresAt());
      assertThat(engine.unchangedSince(key(i), since))
          .isEqualTo(changedAt[i] <= since && engine.flushed().sequence() <= since);
    }
  }

  private static Slice key(int i) {
    return Slice.utf8("k" + (100 + i));
  }
}
