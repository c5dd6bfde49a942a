package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionsLostException;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An engine that forgets when values were written, once nobody can ask for it. */
class EngineKeyVersionsTest {
  private static final EngineOptions KEEPS =
      EngineFixture.TINY.toBuilder()
          .set(EngineOption.BLOCK_BYTES, 4 << 10)
          .set(EngineOption.TARGET_FILE_BYTES, 64 << 10)
          .build();
  private static final EngineOptions FORGETS =
      KEEPS.toBuilder().set(EngineOption.KEY_VERSIONS, false).build();

  @RegisterExtension final Seeded seeded = new Seeded();

  private static EngineFixture open(MemFileSystem files, EngineOptions options) {
    return new EngineFixture(files, options, BackgroundJobs.inline(), 1);
  }

  private static void settle(EngineFixture fixture) {
    fixture.rotate("").join();
    fixture.pass(30);
    fixture.resources.ticker().tick();
  }

  /** Keys in random order, so that neighbours have sequences that differ much. */
  private static void fill(EngineFixture fixture, RandomGenerator random, int writes) {
    for (int from = 0; from < writes; from += 100) {
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < 100; i++) {
        byte[] value = new byte[20];
        random.nextBytes(value);
        batch.put(Slice.utf8(String.format("key%07d", random.nextInt(1 << 20))), Slice.wrap(value));
      }
      fixture.write(batch);
      if (fixture.engine.wantsRotation()) {
        fixture.rotate("").join();
      }
    }
    settle(fixture);
  }

  private static double bytesForEachEntry(EngineFixture fixture) {
    EngineStats.Level last = fixture.engine.stats().levels().get(6);
    return (double) last.bytes() / last.entries();
  }

  @Test
  void smallValuesTakeLessSpaceWithoutVersions() {
    for (Compression compression : new Compression[] {Compression.NONE, Compression.ZSTD}) {
      double[] bytes = new double[2];
      for (boolean keeps : new boolean[] {true, false}) {
        EngineOptions options =
            (keeps ? KEEPS : FORGETS)
                .toBuilder()
                    .set(EngineOption.COMPRESSION, TierCompression.all(compression))
                    .build();
        try (EngineFixture fixture = open(new MemFileSystem(), options)) {
          fill(fixture, new SplittableRandom(seeded.seed()), 20_000);
          bytes[keeps ? 0 : 1] = bytesForEachEntry(fixture);
        }
      }
      System.out.print(
          String.format(
              "values of 20 B, %s: %.1f B an entry with versions, %.1f without%n",
              compression, bytes[0], bytes[1]));
      assertThat(bytes[1]).isLessThan(bytes[0] - 1);
    }
  }

  @Test
  void readersSeeVersionZeroWhereverAValueIs() {
    try (EngineFixture fixture = open(new MemFileSystem(), FORGETS)) {
      assertThat(fixture.engine.keepsVersions()).isFalse();
      fixture.put("a", "1");
      for (int round = 0; round < 3; round++) {
        Slice key = Slice.utf8("a");
        assertThat(fixture.engine.get(key).version()).isZero();
        assertThat(fixture.engine.getAll(List.of(key)).get(0).version()).isZero();
        if (fixture.engine.probe(key) instanceof Probe.Found found) {
          assertThat(found.value().version()).isZero();
        }
        try (ReadView view = fixture.engine.view();
            Cursor cursor = view.cursor(null, null)) {
          assertThat(view.get(key).version()).isZero();
          cursor.first();
          assertThat(cursor.version()).isZero();
        }
        settle(fixture);
      }
    }
  }

  @Test
  void viewsAndDeletionsThatComeLaterAreRightAboveValuesWithoutVersions() {
    try (EngineFixture fixture = open(new MemFileSystem(), FORGETS)) {
      fixture.put("a", "1");
      fixture.put("b", "1");
      settle(fixture);
      ReadView before = fixture.engine.view();
      fixture.write(new WriteBatch().deleteRange(Slice.utf8("a"), Slice.utf8("c")));
      fixture.put("b", "2");
      settle(fixture);
      assertThat(fixture.get("a")).isNull();
      assertThat(fixture.get("b")).isEqualTo("2");
      assertThat(before.get(Slice.utf8("a")).value()).isEqualTo(Slice.utf8("1"));
      assertThat(before.get(Slice.utf8("b")).value()).isEqualTo(Slice.utf8("1"));
      before.close();
      settle(fixture);
      settle(fixture);
      assertThat(fixture.get("a")).isNull();
      assertThat(fixture.get("b")).isEqualTo("2");
      assertThat(fixture.engine.stats().levels().get(6).entries()).isEqualTo(1);
    }
  }

  @Test
  void dataThatLostItsVersionsIsNotOpenedAsIfItHadThem() {
    MemFileSystem files = new MemFileSystem();
    try (EngineFixture fixture = open(files, FORGETS)) {
      fixture.put("a", "1");
      fixture.put("b", "1");
      fixture.rotate("").join();
      fixture.put("a", "2");
      settle(fixture);
    }
    assertThatThrownBy(() -> open(files, KEEPS))
        .isInstanceOf(VersionsLostException.class)
        .hasMessageContaining(EngineFixture.DIRECTORY.toString());
    try (EngineFixture fixture = open(files, FORGETS)) {
      assertThat(fixture.get("a")).isEqualTo("2");
    }
  }

  @Test
  void versionsMayBeGivenUpLater() {
    MemFileSystem files = new MemFileSystem();
    try (EngineFixture fixture = open(files, KEEPS)) {
      fixture.put("a", "1");
      settle(fixture);
      assertThat(fixture.engine.get(Slice.utf8("a")).version()).isEqualTo(1);
    }
    try (EngineFixture fixture = open(files, FORGETS)) {
      assertThat(fixture.engine.get(Slice.utf8("a")).version()).isZero();
    }
  }
}
