package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sizes of key ranges, and the keys that divide them. */
class EngineRangeSizeTest {
  private static final int FIRST = 10_000;
  private static final Slice END = Slice.utf8("z");

  private final EngineFixture fixture =
      new EngineFixture(
          new MemFileSystem(),
          EngineFixture.TINY.toBuilder()
              .set(EngineOption.MEMTABLE_BYTES, 1 << 20)
              .set(EngineOption.L0_COMPACTION_TRIGGER, 7)
              .build(),
          BackgroundJobs.inline(),
          1);

  @AfterEach
  void close() {
    fixture.close();
  }

  private static Slice key(int number) {
    return Slice.utf8(Integer.toString(FIRST + number));
  }

  private void put(int from, int to, int bytes) {
    for (int i = from; i < to; i++) {
      fixture.put(key(i).toUtf8(), "v".repeat(bytes));
    }
  }

  private void assertQuartersAt(Slice start, int... expected) {
    List<Slice> keys = fixture.engine.keysBySize(start, END, 3);
    assertThat(keys).hasSize(3);
    for (int i = 0; i < 3; i++) {
      // An index key may be shortened.
      int found = Integer.parseInt((keys.get(i).toUtf8() + "0000").substring(0, 5)) - FIRST;
      assertThat(found).isCloseTo(expected[i], within(120));
    }
  }

  @Test
  void anEmptyRangeHasNoBytesAndNoKeys() {
    assertThat(fixture.engine.bytesIn(Slice.EMPTY, END)).isZero();
    assertThat(fixture.engine.keysBySize(Slice.EMPTY, END, 3)).isEmpty();
  }

  @Test
  void aHalfOfASplitCountsOnlyItsPartOfTheSharedTable() {
    put(0, 2000, 200);
    fixture.rotate("");
    long whole = fixture.engine.bytesIn(Slice.EMPTY, END);
    fixture.write(new WriteBatch().deleteRange(Slice.EMPTY, key(1500)));

    assertThat(whole).isBetween(400_000L, 500_000L);
    assertThat(fixture.engine.bytesIn(key(1500), END)).isCloseTo(whole / 4, withinPercentage(3));
    assertQuartersAt(key(1500), 1625, 1750, 1875);
  }

  @Test
  void anEstimateCountsTheKeysOfTablesAndOfTheMemtable() {
    put(0, 2000, 200);
    fixture.rotate("");
    put(2000, 3000, 200);

    var estimate = fixture.engine.estimate(key(1000), key(2500), 2);
    assertThat(estimate.keys()).isCloseTo(1500, withinPercentage(10));
    assertThat(estimate.bytes()).isCloseTo(1500 * 205, withinPercentage(15));
    assertThat(estimate.cuts()).hasSize(2).isSorted();
    assertThat(fixture.engine.estimate(key(4000), END, 2).keys()).isZero();
  }

  @Test
  void keysFollowBytesThroughTablesAndTheMemtable() {
    put(0, 3000, 100);
    fixture.rotate("");
    put(3000, 3350, 1000);
    fixture.rotate("");
    put(4000, 4700, 1000);

    assertQuartersAt(Slice.EMPTY, 3000, 4000, 4350);
  }
}
