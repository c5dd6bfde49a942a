package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.VirtualShards.Shard;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.version.LiveBlobFiles;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Space follows the live data, at a bounded cost in rewrites. */
class EngineSpaceTest {
  private static final int INLINE = 3000;
  private static final int BLOB = 5000;
  private static final int KEYS = 600;
  private static final EngineOptions OPTIONS =
      EngineOptions.DEFAULTS.toBuilder().set(EngineOption.TARGET_FILE_BYTES, 256 << 10).build();

  @RegisterExtension final Seeded seeded = new Seeded();

  private VirtualShards node;
  private Shard shard;

  @BeforeEach
  void open() {
    node = new VirtualShards(OPTIONS, seeded.random());
    shard = node.add();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({"3000, true", "3000, false", "5000, true", "5000, false"})
  void valuesThatShrinkGiveTheirSpaceBack(int valueBytes, boolean flushed) {
    fill(valueBytes);

    putEach(0, 4);
    if (flushed) {
      shard.flush();
    }
    node.pass(10);

    assertThat(shard.diskBytes()).isLessThan(KEYS * 40);
  }

  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOB})
  void valuesThatShrinkAreFreedUnderLoadToo(int valueBytes) {
    fill(valueBytes);

    putEach(0, 4);
    shard.flush();
    for (int second = 0; second < 31; second++) {
      shard.put(1, 70_000);
      node.pass(1);
    }

    assertThat(shard.diskBytes()).isLessThan(KEYS * 40 + 70_000);
  }

  @Test
  void aFewLargeValuesThatShrinkAreFoundAmongManySmallOnes() {
    for (int i = 0; i < 10_000; i++) {
      shard.put(i, i % 1000 == 0 ? 50_000 : 4);
    }
    shard.flush();
    node.pass(20);
    long before = shard.diskBytes();

    for (int i = 0; i < 10_000; i += 1000) {
      shard.put(i, 100);
    }
    shard.flush();
    node.pass(10);

    assertThat(before - shard.diskBytes()).isGreaterThan(450_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOB})
  void newSmallKeysAmongLargeValuesCauseNoWork(int valueBytes) {
    fill(valueBytes);
    EngineStats before = shard.stats();

    putEach(1, 4);
    node.pass(30);
    assertThat(shard.stats().flushes()).isEqualTo(before.flushes());
    shard.flush();
    node.pass(30);
    assertThat(shard.stats().compactions()).isEqualTo(before.compactions());
  }

  @Test
  void largeValuesAreWrittenOnceWithTheCompressionOfTheLastLevel() {
    byte[] half = new byte[BLOB / 2];
    for (int i = 0; i < 100; i++) {
      // Zstandard halves hex digits, and LZ4 finds nothing to save.
      seeded.random().nextBytes(half);
      shard.put(i, Slice.utf8(HexFormat.of().formatHex(half)));
    }
    shard.flush();
    node.pass(30);

    assertThat(shard.stats().blobs().bytes()).isBetween(50L * BLOB, 60L * BLOB);
    assertThat(shard.stats().writeAmplification()).isLessThan(1.1);
  }

  @Test
  void valuesReturnToTheTablesWhenBlobFilesAreTurnedOff() {
    fill(BLOB);
    shard.put(1, 20_000);
    shard.flush();

    node.set("blob-min-bytes", "0");
    node.pass(10);

    assertThat(shard.stats().blobs()).isEqualTo(EngineStats.Blobs.NONE);
  }

  @Test
  void bothSidesOfASplitCollectTheSameFilesSoThatTheseAreFreed() {
    for (int file = 0; file < 8; file++) {
      for (int i = 0; i < 40; i++) {
        boolean left = i < (file % 2 == 0 ? 19 : 21);
        shard.put((left ? 0 : 1000) + 8 * i + file, BLOB);
      }
      shard.flush();
    }
    Set<Long> shared = LiveBlobFiles.of(shard.levels()).files().keySet();
    Shard right = shard.linked();

    shard.delete(1000, 2000);
    right.delete(0, 1000);
    Set<Long> kept = new HashSet<>();
    for (Shard side : List.of(shard, right)) {
      side.flush();
      node.pass(5);
      kept.addAll(side.levels().fileNumbers());
    }

    assertThat(shared).hasSize(8).filteredOn(kept::contains).hasSizeLessThanOrEqualTo(4);
  }

  @Test
  void aBusyNodeCollectsLittleGarbageOnlyInShardsThatAreLeftAlone() {
    List<Shard> others = Stream.generate(node::add).limit(7).toList();
    fill(BLOB);
    // Within the space budget, also of an idle period.
    for (int i = 0; i < KEYS; i += 6) {
      shard.delete(2 * i);
    }
    shard.flush();

    trickle(Stream.concat(others.stream(), Stream.of(shard)).toList(), 25);
    assertThat(shard.stats().blobs().garbageBytes()).isGreaterThan(KEYS / 6 * BLOB);

    trickle(others, 35);
    assertThat(shard.stats().blobs().garbageBytes()).isLessThan(KEYS / 10 * BLOB);
  }

  /** Too little to make one shard busy. */
  private void trickle(List<Shard> shards, int seconds) {
    for (int i = 0; i < seconds; i++) {
      shards.forEach(each -> each.put(1, 10_000));
      node.pass(1);
    }
  }

  /** Puts the even keys, and lets them reach the last level. */
  private void fill(int valueBytes) {
    for (int i = 0; i < KEYS; i++) {
      shard.put(2 * (i * 7 % KEYS), valueBytes);
      if (i % (KEYS / 4) == KEYS / 4 - 1) {
        shard.flush();
      }
    }
    node.pass(20);
  }

  private void putEach(int offset, int valueBytes) {
    for (int i = 0; i < KEYS; i++) {
      shard.put(2 * i + offset, valueBytes);
    }
  }
}
