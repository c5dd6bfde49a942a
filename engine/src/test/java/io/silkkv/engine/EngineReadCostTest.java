package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.MemFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many reads, of which class and size, each way of reading takes. */
class EngineReadCostTest {
  private static final int KEYS = 1024;
  private static final int VALUE_BYTES = 4 << 10;
  private static final long DATA_BYTES = (long) KEYS * VALUE_BYTES;
  private static final long EXPIRES_AT = 100;
  private static final EngineOptions OPTIONS =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, 6 << 20)
          .set(EngineOption.TARGET_FILE_BYTES, 1 << 20)
          .set(EngineOption.L0_COMPACTION_TRIGGER, 30)
          .build();

  private record Read(IoClass why, int bytes) {}

  private final List<Read> reads = new ArrayList<>();
  private EngineFixture fixture =
      new EngineFixture(new RecordingFiles(), OPTIONS, BackgroundJobs.inline(), 1);

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void aSearchForNewerKeysReadsNoOlderFileAndNoValue() {
    fill(1);
    Slice end = Slice.utf8("z");

    fixture.put("y", "new");
    assertThat(fixture.engine.firstNewer(Slice.EMPTY, end, KEYS, 0)).isEqualTo(Slice.utf8("y"));
    assertThat(readBytes()).isZero();

    assertThat(fixture.engine.firstNewer(Slice.EMPTY, end, 0, EXPIRES_AT + 1))
        .as("the others have expired")
        .isEqualTo(Slice.utf8("y"));
    assertThat(readBytes()).isBetween(1L, DATA_BYTES / 50);
  }

  @Test
  void metadataAndKeysComeWithoutValues() {
    fill(1);

    try (ReadView view = fixture.engine.view();
        Cursor cursor = view.haltingCursor(null, null)) {
      cursor.last();
      for (int i = KEYS; i > 0; i--, cursor.prev()) {
        assertThat(cursor.expiresAt()).isEqualTo(EXPIRES_AT);
        assertThat(fixture.engine.metadata(cursor.key()))
            .isEqualTo(new KeyMetadata(i, EXPIRES_AT, VALUE_BYTES));
      }
    }
    assertThat(readBytes()).isBetween(1L, DATA_BYTES / 50);
  }

  @ParameterizedTest
  @CsvSource({"1,true", "1,false", "16,true", "16,false"})
  void aScanReadsAheadInEachBlobFileWithinOneMebibyte(int files, boolean forward) {
    fill(files);

    try (ReadView view = fixture.engine.view();
        Cursor cursor = view.cursor(null, null)) {
      Runnable move = forward ? cursor::next : cursor::prev;
      cursor.seek(key(forward ? 0 : KEYS - 1));
      for (int i = 0; i < KEYS; i++, move.run()) {
        assertThat(cursor.value()).isEqualTo(value(forward ? i : KEYS - 1 - i));
      }
    }
    assertThat(reads).hasSizeLessThan(KEYS / 6).allMatch(read -> read.bytes <= (1 << 20) / files);
    assertThat(readBytes()).isBetween(DATA_BYTES, DATA_BYTES * 11 / 10);
  }

  @Test
  void valuesThatLieFarApartAreReadAlone() {
    fill(1);

    try (ReadView view = fixture.engine.view();
        Cursor cursor = view.cursor(null, null)) {
      for (int i = 0; i < KEYS; i += 16) {
        cursor.seek(key(i));
        assertThat(cursor.value()).isEqualTo(value(i));
      }
    }
    assertThat(readBytes()).isLessThan(DATA_BYTES / 12);
  }

  @Test
  void collectionReadsAhead() {
    fill(1);
    for (int i = 0; i < KEYS; i += 2) {
      fixture.write(new WriteBatch().delete(key(i)));
    }
    fixture.rotate("");
    fixture.write(new WriteBatch().deleteRange(key(0), key(1)));
    fixture.rotate("");

    fixture.engine.trim(key(1), key(KEYS)).join();

    assertThat(fixture.engine.stats().blobs().bytes()).isLessThan(DATA_BYTES * 6 / 10);
    assertThat(reads).hasSizeLessThan(KEYS / 10);
  }

  @Test
  void aBackgroundViewReadsInItsOwnClass() {
    fill(2);

    try (ReadView view = fixture.engine.view(IoClass.SCRUB);
        Cursor cursor = view.expiring(key(9))) {
      cursor.first();
      assertThat(cursor.value()).isEqualTo(value(9));
      assertThat(view.metadata(key(500))).isNotNull();
      assertThat(view.get(key(1000))).isNotNull();
    }
    assertThat(reads).extracting(Read::why).containsOnly(IoClass.SCRUB);
  }

  @Test
  void sizesAndSplitKeysAreBackgroundReads() {
    // A cache would have the indexes.
    fixture.close();
    fixture = new EngineFixture(new RecordingFiles(), OPTIONS, BackgroundJobs.inline(), 1, 0);
    fill(2);

    assertThat(fixture.engine.bytesIn(key(100), key(900))).isPositive();
    assertThat(fixture.engine.keysBySize(key(100), key(900), 3)).hasSize(3);

    assertThat(reads).extracting(Read::why).containsOnly(IoClass.SCRUB);
  }

  @Test
  void aCursorHaltsAmongKeysThatAreNewerThanItsViewAndSkipsNoOlderKey() {
    // The first halt is directly before the first of these.
    fixture.write(new WriteBatch().put(key(128), Slice.EMPTY).put(key(KEYS), Slice.EMPTY));
    try (ReadView view = fixture.engine.view()) {
      for (int i = 0; i < KEYS; i++) {
        if (i != 128) {
          fixture.write(new WriteBatch().put(key(i), Slice.EMPTY));
        }
      }
      assertHaltsAndShows(view.haltingCursor(null, null), key(128), key(KEYS));
    }
  }

  @Test
  void theCursorForTtlsHaltsAmongDeletedKeys() {
    fill(1);
    for (int i = 0; i < KEYS - 1; i++) {
      fixture.write(new WriteBatch().deleteRange(key(i), key(i + 1)));
    }

    try (ReadView view = fixture.engine.view()) {
      assertHaltsAndShows(view.expiring(Slice.EMPTY), key(KEYS - 1));
    }
  }

  private static void assertHaltsAndShows(Cursor opened, Slice... keys) {
    List<Slice> live = new ArrayList<>();
    List<Slice> halts = new ArrayList<>();
    try (Cursor cursor = opened) {
      for (cursor.first(); cursor.valid(); cursor.next()) {
        (cursor.live() ? live : halts).add(cursor.key().copy());
      }
    }
    assertThat(live).containsExactly(keys);
    assertThat(halts).hasSize(7);
  }

  /** Deals the keys to this many blob files in turn. */
  private void fill(int files) {
    for (int file = 0; file < files; file++) {
      for (int i = file; i < KEYS; i += files) {
        fixture.write(new WriteBatch().add(new WriteBatch.Put(key(i), value(i), EXPIRES_AT)));
      }
      fixture.rotate("").join();
    }
    assertThat(fixture.engine.stats().blobs().bytes()).isGreaterThan(DATA_BYTES);
    reads.clear();
  }

  private long readBytes() {
    return reads.stream().mapToLong(Read::bytes).sum();
  }

  private static Slice key(int i) {
    return Slice.utf8("k" + (10_000 + i));
  }

  private static Slice value(int i) {
    byte[] bytes = new byte[VALUE_BYTES];
    new Random(i).nextBytes(bytes);
    return Slice.wrap(bytes);
  }

  private final class RecordingFiles extends ForwardingFileSystem {
    RecordingFiles() {
      super(new MemFileSystem());
    }

    @Override
    public ReadableFile openUncached(Path file) throws IOException {
      return new ForwardingReadableFile(super.openUncached(file)) {
        @Override
        public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
          reads.add(new Read(why, target.remaining()));
          super.read(offset, target, why);
        }
      };
    }
  }
}
