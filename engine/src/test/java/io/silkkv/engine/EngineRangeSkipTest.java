package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Rounds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scans pass what a range tombstone hides. A halt of the cursor stands for 128 useless steps. */
class EngineRangeSkipTest {
  private static final int KEYS = 20_000;

  /** Where the hidden keys are. */
  enum Place {
    MEMTABLE,
    OLDER_FILE,
    OLDER_FILES_AND_MEMTABLE,
    FILE_WITH_NEWER_KEYS
  }

  private record Walk(List<Slice> keys, int halts) {}

  @ParameterizedTest
  @EnumSource
  void scansInBothDirectionsDoNotStepOverHiddenKeys(Place place) {
    try (var fixture = new EngineFixture(new MemFileSystem(), EngineOptions.DEFAULTS)) {
      fill(fixture);
      if (place == Place.OLDER_FILE) {
        fixture.rotate("").join();
      }
      for (int i = 0; place == Place.OLDER_FILES_AND_MEMTABLE && i < 5; i++) {
        fixture.rotate("").join();
        fill(fixture);
      }
      try (ReadView before = fixture.engine.view()) {
        fixture.write(new WriteBatch().deleteRange(key(1), key(KEYS)).put(key(7_000), Slice.EMPTY));
        fixture.write(new WriteBatch().put(key(13_000), Slice.EMPTY).put(key(KEYS), Slice.EMPTY));
        var expected = new Walk(List.of(key(0), key(7_000), key(13_000), key(KEYS)), 0);
        try (ReadView after = fixture.engine.view()) {
          if (place == Place.FILE_WITH_NEWER_KEYS) {
            fixture.rotate("").join();
            assertThat(walk(after, true).keys()).as("the first scan").isEqualTo(expected.keys());
          }
          assertThat(walk(after, true)).isEqualTo(expected);
          assertThat(walk(after, false)).isEqualTo(expected);
        }
        assertThat(walk(before, true).keys()).hasSize(KEYS);
        assertThat(walk(before, false).keys()).hasSize(KEYS);
      }
    }
  }

  @Test
  void viewsOfEveryAgeSeeTheirKeys() {
    for (int seed = 0; seed < Rounds.of(12); seed++) {
      var random = new Random(seed);
      EngineOptions options = seed % 2 == 0 ? EngineOptions.DEFAULTS : EngineFixture.TINY;
      try (var fixture = new EngineFixture(new MemFileSystem(), options)) {
        NavigableMap<Slice, Slice> state = new TreeMap<>();
        Map<ReadView, NavigableMap<Slice, Slice>> views = new LinkedHashMap<>();
        for (int round = 0; round < 40; round++) {
          fixture.write(randomBatch(random, state));
          if (random.nextInt(2 + seed) == 0) {
            fixture.rotate("").join();
          }
          if (random.nextInt(4) == 0) {
            views.put(fixture.engine.view(), new TreeMap<>(state));
            views.forEach((view, expected) -> compare(view, expected, random));
          }
        }
        views.keySet().forEach(ReadView::close);
      }
    }
  }

  private static WriteBatch randomBatch(Random random, NavigableMap<Slice, Slice> state) {
    var batch = new WriteBatch();
    for (int part = random.nextInt(3); part >= 0; part--) {
      int from = random.nextInt(1_000);
      int to = from + 1 + random.nextInt(600);
      if (random.nextInt(3) == 0) {
        batch.deleteRange(key(from), key(to));
        state.subMap(key(from), key(to)).clear();
        continue;
      }
      Slice value = key(random.nextInt(KEYS));
      for (int i = from, stride = random.nextBoolean() ? 1 : 97; i < to; i += stride) {
        if (random.nextInt(10) == 0) {
          batch.delete(key(i));
          state.remove(key(i));
        } else {
          batch.put(key(i), value);
          state.put(key(i), value);
        }
      }
    }
    return batch;
  }

  private static void compare(ReadView view, NavigableMap<Slice, Slice> expected, Random random) {
    assertThat(walk(view, random.nextBoolean()).keys()).isEqualTo(List.copyOf(expected.keySet()));
    try (Cursor cursor = view.cursor(null, null)) {
      Slice at = null;
      for (int move = 0; move < 100; move++) {
        Slice target = key(random.nextInt(1_600));
        switch (random.nextInt(at == null ? 2 : 4)) {
          case 0 -> {
            cursor.seek(target);
            at = expected.ceilingKey(target);
          }
          case 1 -> {
            cursor.seekForPrev(target);
            at = expected.floorKey(target);
          }
          case 2 -> {
            cursor.next();
            at = expected.higherKey(at);
          }
          default -> {
            cursor.prev();
            at = expected.lowerKey(at);
          }
        }
        assertThat(cursor.valid() ? List.of(cursor.key(), cursor.value()) : null)
            .isEqualTo(at == null ? null : List.of(at, expected.get(at)));
      }
    }
  }

  private static Walk walk(ReadView view, boolean ascending) {
    List<Slice> keys = new ArrayList<>();
    int halts = 0;
    try (Cursor cursor = view.haltingCursor(null, null)) {
      Runnable begin = ascending ? cursor::first : cursor::last;
      Runnable step = ascending ? cursor::next : cursor::prev;
      for (begin.run(); cursor.valid(); step.run()) {
        if (cursor.live()) {
          keys.add(cursor.key().copy());
        } else {
          halts++;
        }
      }
    }
    if (!ascending) {
      Collections.reverse(keys);
    }
    return new Walk(keys, halts);
  }

  private static void fill(EngineFixture fixture) {
    var batch = new WriteBatch();
    for (int i = 0; i < KEYS; i++) {
      batch.put(key(i), Slice.EMPTY);
    }
    fixture.write(batch);
  }

  private static Slice key(int number) {
    return Slice.utf8("k" + (100_000 + number));
  }
}
