package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Deletes give back space and scan speed when nothing else is written. Time is virtual. */
class EngineIdleDeleteTest {
  private static final int LARGE = 32 << 10;

  /** Where the deleted values are. */
  enum Place {
    MEMTABLE(64 << 20, 100, 256 << 20),
    LEVEL_ZERO(2 << 20, 100, 256 << 20),
    MANY_LEVELS(128 << 10, 2, 128 << 10);

    final int memtableBytes;
    final int l0Trigger;
    final int baseBytes;

    Place(int memtableBytes, int l0Trigger, int baseBytes) {
      this.memtableBytes = memtableBytes;
      this.l0Trigger = l0Trigger;
      this.baseBytes = baseBytes;
    }
  }

  enum Tombstone {
    POINT,
    RANGE
  }

  /** What happens between the deletes and the idle time. */
  enum Then {
    NOTHING,
    RESTART,
    VIEW_CLOSES
  }

  private EngineFixture fixture;

  static Stream<Arguments> situations() {
    return Stream.of(Place.values())
        .flatMap(place ->
            Stream.of(Tombstone.values())
                .flatMap(
                    kind -> Stream.of(Then.values()).map(then -> Arguments.of(place, kind, then))));
  }

  @AfterEach
  void close() {
    assertThat(fixture.told.failures).isEmpty();
    assertThat(fixture.resources.cacheBlocksInUse()).isZero();
    fixture.close();
  }

  @ParameterizedTest
  @MethodSource("situations")
  void spaceComesBack(Place place, Tombstone kind, Then then) {
    open(place);
    put(0, 100, LARGE);

    deleteAndRest(kind, 5, 95, then);

    assertThat(tableBytes() + stats().memtableBytes() + stats().obsoleteBytes())
        .isLessThan(16L * LARGE);
    assertNeighbours(4, 95);
  }

  @ParameterizedTest
  @MethodSource("situations")
  void scansHaveNothingToStepOver(Place place, Tombstone kind, Then then) {
    open(place);
    put(0, 10_000, 20);
    if (place == Place.LEVEL_ZERO) {
      fixture.rotate("").join();
    }

    deleteAndRest(kind, 3_000, 7_000, then);

    assertThat(stats().memtableBytes())
        .as("at most one slab, of the other keys")
        .isLessThanOrEqualTo(16 << 10);
    assertThat(stats().levels().stream().mapToLong(EngineStats.Level::entries).sum())
        .isBetween(6_000L, 6_200L);
    assertNeighbours(2_999, 7_000);
  }

  @ParameterizedTest
  @EnumSource(Place.class)
  void spaceComesBackAfterTheWallClockWasSetBack(Place place) {
    open(place);
    put(0, 100, LARGE);
    fixture.rotate("").join();
    pass(1);
    fixture.wallSeconds.addAndGet(-3_600);

    deleteAndRest(Tombstone.RANGE, 25, 75, Then.NOTHING);

    assertThat(tableBytes() + stats().memtableBytes() + stats().obsoleteBytes())
        .isLessThan(70L * LARGE);
  }

  @Test
  void aTrickleOfDeletesCausesNoFlush() {
    open(Place.LEVEL_ZERO);
    put(0, 10_000, 100);
    fixture.rotate("").join();
    long flushes = stats().flushes();

    for (int i = 0; i < 100; i++) {
      delete(i % 2 == 0 ? Tombstone.POINT : Tombstone.RANGE, 100 * i, 100 * i + 3);
      pass(12);
    }

    assertThat(stats().flushes()).isEqualTo(flushes);
  }

  @Test
  void flushesForTombstonesAreTenSecondsApart() {
    open(Place.MANY_LEVELS);
    put(0, 1_000, LARGE);
    pass(30);
    long flushes = stats().flushes();

    for (int second = 0; second < 20; second++) {
      delete(Tombstone.RANGE, 50 * second, 50 * second + 50);
      pass(1);
    }

    assertThat(stats().flushes() - flushes).isEqualTo(2);
  }

  @Test
  void underLoadOnlyALargeRangeIsFlushedEarly() {
    open(Place.MANY_LEVELS);
    put(0, 200, LARGE);
    fixture.settings.change(Map.of("memtable-bytes", "4MiB"));
    put(0, 1, 1);
    fixture.rotate("").join();
    long flushes = stats().flushes();

    delete(Tombstone.POINT, 0, 100);
    passUnderLoad(12);
    assertThat(stats().flushes()).isEqualTo(flushes);

    delete(Tombstone.RANGE, 0, 200);
    passUnderLoad(12);
    assertThat(tableBytes()).isLessThan(50L * LARGE);
  }

  @ParameterizedTest
  @EnumSource
  void aTrimFreesWhatLiesOutsideAtOnceUnlessAViewNeedsIt(Place place) {
    open(place);
    put(0, 100, LARGE);
    try (ReadView view = fixture.engine.view()) {
      delete(Tombstone.RANGE, 0, 10);
      put(10, 100, LARGE);
      fixture.rotate("").join();
      assertThat(fixture.engine.trim(key(10), key(100))).isDone();
      assertThat(view.get(key(0))).isNotNull();
    }
    assertThat(fixture.engine.trim(key(10), key(100))).isDone();
    assertThat(fixture.engine.bytesIn(key(0), key(9))).isLessThan(LARGE);
    assertThat(fixture.engine.get(key(9))).isNull();
    assertThat(fixture.engine.get(key(10))).isNotNull();
  }

  private void open(Place place) {
    EngineOptions options =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.COMPRESSION, TierCompression.all(Compression.NONE))
            .set(EngineOption.MEMTABLE_BYTES, place.memtableBytes)
            .set(EngineOption.TARGET_FILE_BYTES, place.memtableBytes)
            .set(EngineOption.L0_COMPACTION_TRIGGER, place.l0Trigger)
            .set(EngineOption.L0_STOP_WRITES, 200)
            .set(EngineOption.LEVEL_BASE_BYTES, place.baseBytes)
            .set(EngineOption.LEVEL_MULTIPLIER, 3)
            .build();
    fixture = new EngineFixture(new MemFileSystem(), options);
  }

  /** Other keys are written too, so that a few tombstones are a minority in their table. */
  private void deleteAndRest(Tombstone kind, int from, int to, Then then) {
    try (ReadView view = then == Then.VIEW_CLOSES ? fixture.engine.view() : null) {
      delete(kind, from, to);
      put(100_000, 100_200, 1);
      if (view != null) {
        pass(60);
        assertThat(view.get(key(from))).isNotNull();
      }
    }
    if (then == Then.RESTART) {
      fixture.rotate("").join();
      fixture.reopen();
    }
    pass(15);
  }

  private void assertNeighbours(int before, int after) {
    try (ReadView view = fixture.engine.view();
        Cursor cursor = view.cursor(null, null)) {
      cursor.seek(key(before + 1));
      assertThat(cursor.key()).isEqualTo(key(after));
      cursor.prev();
      assertThat(cursor.key()).isEqualTo(key(before));
    }
  }

  private void put(int from, int to, int valueBytes) {
    for (int i = from; i < to; i++) {
      fixture.write(new WriteBatch().put(key(i), Slice.wrap(new byte[valueBytes])));
      rotateIfWanted();
    }
  }

  private void delete(Tombstone kind, int from, int to) {
    WriteBatch batch = new WriteBatch();
    switch (kind) {
      case POINT -> IntStream.range(from, to).forEach(i -> batch.delete(key(i)));
      case RANGE -> batch.deleteRange(key(from), key(to));
    }
    fixture.write(batch);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      fixture.pass(1);
      fixture.resources.ticker().tick();
      rotateIfWanted();
    }
  }

  private void passUnderLoad(int seconds) {
    for (int i = 0; i < seconds; i++) {
      put(100_000, 100_003, LARGE);
      pass(1);
    }
  }

  private void rotateIfWanted() {
    if (fixture.engine.wantsRotation()) {
      fixture.rotate("").join();
    }
  }

  private EngineStats stats() {
    return fixture.engine.stats();
  }

  private long tableBytes() {
    return stats().levels().stream().mapToLong(EngineStats.Level::bytes).sum();
  }

  private static Slice key(int number) {
    return Slice.utf8("k" + (1_000_000 + number));
  }
}
