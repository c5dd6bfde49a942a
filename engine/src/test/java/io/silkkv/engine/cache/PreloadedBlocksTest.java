package io.silkkv.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.cache.BlockCache.Kind;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Preloaded blocks in the cache. */
final class PreloadedBlocksTest {
  private static final int BLOCK = 4 << 10;
  private static final int MANY = 2_000;

  private final BlockCache cache = new BlockCache(1 << 20);

  private void put(long file, int blocks, Kind kind, int length) {
    for (int i = 0; i < blocks; i++) {
      cache.publish(cache.reserve(file, i, kind, length)).release();
    }
  }

  /** Uses the first blocks of a file, and returns how many are here. */
  private long use(long file, int blocks) {
    return IntStream.range(0, blocks)
        .filter(i -> {
          Block block = cache.peek(file, i);
          if (block != null) {
            block.release();
          }
          return block != null;
        })
        .count();
  }

  @ParameterizedTest
  @CsvSource({
    "PRELOADED_META,4096",
    "PRELOADED_META,600",
    "PRELOADED_META,20000",
    "PRELOADED_DATA,4096"
  })
  void noFloodPushesOutAHotSetThatNearlyFillsTheCache(Kind kind, int length) {
    int hot = 205;
    put(1, hot, Kind.DATA, BLOCK);
    assertThat(use(1, hot)).isEqualTo(use(1, hot)).isEqualTo(hot);

    put(2, MANY, kind, length);
    put(2, MANY, kind, length);

    assertThat(use(1, hot)).isEqualTo(hot);
    assertThat(cache.outside()).isZero();
    assertThat(cache.blocksInUse()).isZero();
  }

  /** Reads random blocks of file 2, and returns how many were missing. */
  private int read(int blocks, int times) {
    SplittableRandom random = new SplittableRandom(1);
    int misses = 0;
    for (int i = 0; i < times; i++) {
      int offset = random.nextInt(blocks);
      Block block = cache.get(2, offset);
      if (block == null) {
        misses++;
        block = cache.publish(cache.reserve(2, offset, Kind.DATA, BLOCK));
      }
      block.release();
    }
    return misses;
  }

  @Test
  void indexesOutlastScatteredReads() {
    put(1, 100, Kind.PRELOADED_META, BLOCK);

    assertThat(read(100_000, 20_000)).isGreaterThan(19_000);

    assertThat(use(1, 100)).isEqualTo(100);
  }

  @Test
  void indexesThatNoReaderUsesYieldToAHotSet() {
    put(1, 150, Kind.PRELOADED_META, BLOCK);
    assertThat(use(1, 20)).isEqualTo(20);

    assertThat(read(200, 20_000)).isLessThan(2_000);

    assertThat(read(200, 20_000)).isZero();
    assertThat(use(1, 20)).isEqualTo(20);
  }

  @Test
  void amongPreloadedBlocksThoseStayThatAreExpectedAgainAndAgain() {
    put(1, 50, Kind.PRELOADED_DATA, BLOCK);
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < 2 * 50; i++) {
        cache.peekForPreload(1, i / 2).release();
      }
      put(10 + round, 100, Kind.PRELOADED_DATA, BLOCK);
    }

    assertThat(use(1, 50)).isEqualTo(50);
  }

  @Test
  void indexesReplaceDataThatWasReadOnceButAreNotReadToReplaceEachOther() {
    put(1, MANY, Kind.DATA, BLOCK);

    int loaded = 0;
    for (; cache.hasSpaceForIndexes(); loaded++) {
      cache.publish(cache.reserve(2, loaded, Kind.PRELOADED_META, BLOCK)).release();
    }

    assertThat(use(2, loaded)).isEqualTo(loaded);
    assertThat(cache.metaBytes())
        .isBetween(cache.capacityBytes() / 2, cache.capacityBytes() * 3 / 4);
  }
}
