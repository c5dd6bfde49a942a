package io.silkkv.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.cache.BlockCache.Kind;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Blocks that come ahead of their readers. */
final class BlocksAheadTest {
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
        .filter(
            i -> {
              Block block = cache.peek(file, i);
              if (block != null) {
                block.release();
              }
              return block != null;
            })
        .count();
  }

  @ParameterizedTest
  @CsvSource({"META_AHEAD,4096", "META_AHEAD,600", "META_AHEAD,20000", "DATA_AHEAD,4096"})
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

  @Test
  void anIndexHasPriorityOverDataOnlyOnceItIsUsed() {
    put(1, 100, Kind.META_AHEAD, BLOCK);
    long all = cache.metaBytes();
    assertThat(use(1, 50)).isEqualTo(50);

    put(2, MANY, Kind.DATA, BLOCK);

    assertThat(use(1, 50)).isEqualTo(50);
    assertThat(use(1, 100)).isEqualTo(50);
    assertThat(cache.metaBytes()).isEqualTo(all / 2);
  }

  @Test
  void indexesReplaceDataThatWasReadOnceButAreNotReadToReplaceEachOther() {
    put(1, MANY, Kind.DATA, BLOCK);

    int loaded = 0;
    for (; cache.hasRoomAhead(Kind.META); loaded++) {
      cache.publish(cache.reserve(2, loaded, Kind.META_AHEAD, BLOCK)).release();
    }

    assertThat(use(2, loaded)).isEqualTo(loaded);
    assertThat(cache.metaBytes())
        .isBetween(cache.capacityBytes() / 2, cache.capacityBytes() * 3 / 4);
  }
}
