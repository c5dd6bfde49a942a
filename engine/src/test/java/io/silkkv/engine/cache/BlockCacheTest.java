package io.silkkv.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.sun.management.ThreadMXBean;
import io.silkkv.engine.cache.BlockCache.Kind;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class BlockCacheTest {
  private static final int BLOCK = 16 << 10;

  private final BlockCache cache = new BlockCache(1 << 20);

  /** Publishes a block full of one byte and releases it. */
  private void put(long cacheId, long offset, Kind kind, int length) {
    pinned(cacheId, offset, kind, length).release();
  }

  private Block pinned(long cacheId, long offset, Kind kind, int length) {
    Block block = cache.reserve(cacheId, offset, kind, length);
    fill(block, cacheId, offset);
    return cache.publish(block);
  }

  private static void fill(Block block, long cacheId, long offset) {
    byte content = contentOf(cacheId, offset);
    Arrays.fill(block.array(), block.offset(), block.offset() + block.length(), content);
  }

  private static byte contentOf(long cacheId, long offset) {
    return (byte) (31 * cacheId + offset);
  }

  private static void check(Block block, long cacheId, long offset) {
    byte[] contents =
        Arrays.copyOfRange(block.array(), block.offset(), block.offset() + block.length());
    byte[] expected = new byte[contents.length];
    Arrays.fill(expected, contentOf(cacheId, offset));
    assertThat(contents).isEqualTo(expected);
  }

  private boolean holds(long cacheId, long offset) {
    Block block = cache.peek(cacheId, offset);
    if (block == null) {
      return false;
    }
    check(block, cacheId, offset);
    block.release();
    return true;
  }

  @Test
  void holdsNoMoreThanItsCapacity() {
    for (int i = 0; i < 1000; i++) {
      put(1, i, Kind.DATA, BLOCK);
      assertThat(cache.sizeBytes()).isLessThanOrEqualTo(cache.capacityBytes());
    }

    assertThat(cache.sizeBytes()).isGreaterThan(cache.capacityBytes() / 2);
    assertThat(cache.outside()).isZero();
  }

  @Test
  void blocksThatReadersHoldDoNotTakeMoreThanTheirShareEither() {
    List<Block> held = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      held.add(pinned(1, i, Kind.META, BLOCK));
      assertThat(cache.metaBytes()).isLessThanOrEqualTo(cache.capacityBytes() * 3 / 4);
    }
    assertThat(cache.outside()).isPositive();
    for (int i = 0; i < 100; i++) {
      check(held.get(i), 1, i);
      held.get(i).release();
    }

    long before = cache.outside();
    put(1, 1_000, Kind.META, BLOCK);
    assertThat(holds(1, 1_000)).isTrue();
    assertThat(cache.outside()).isEqualTo(before);
  }

  @Test
  void memoryIsSetAsideOnceAndUsedForEver() {
    Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int i = 0; i < 1000; i++) {
      Block next = pinned(1, i, Kind.DATA, BLOCK);
      arrays.add(next.array());
      next.release();
    }

    assertThat(arrays).hasSize(2);
    assertThat(arrays.stream().mapToLong(array -> array.length).sum())
        .isLessThanOrEqualTo(cache.capacityBytes());
  }

  @Test
  void nothingIsMadeForABlockOnceItsSlotHasBeenUsed() {
    Set<Block> objects = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int i = 0; i < 10_000; i++) {
      Block next = pinned(1, i, i % 5 == 0 ? Kind.META : Kind.DATA, BLOCK);
      objects.add(next);
      next.release();
    }

    assertThat(objects).hasSizeLessThanOrEqualTo((1 << 20) / BLOCK);
  }

  @Test
  void whoRemembersABlockThatHasBecomeAnotherOneDoesNotGetIt() {
    Block remembered = pinned(1, 7, Kind.META, BLOCK);
    remembered.release();
    cache.remove(1, 7);
    Block next = pinned(2, 7, Kind.META, BLOCK);

    assertThat(next).as("the same slot").isSameAs(remembered);
    assertThat(cache.getAgain(remembered, 1, 7)).isFalse();
    assertThat(cache.getAgain(remembered, 2, 7)).isTrue();
    remembered.release();
    next.release();
    assertThat(cache.blocksInUse()).isZero();
  }

  @Test
  void nobodyFindsABlockBeforeItIsPublished() {
    Block block = cache.reserve(1, 7, Kind.DATA, BLOCK);

    assertThat(cache.peek(1, 7)).isNull();
    assertThat(cache.getAgain(block, 1, 7)).isFalse();
    assertThat(cache.blocksInUse()).isEqualTo(1);
    block.release();
    assertThat(cache.blocksInUse()).isZero();
    assertThat(cache.sizeBytes()).isZero();
  }

  @Test
  void tinyBlocksAreWeighedWithWhatTheyCostBesideTheirBytes() {
    put(1, 0, Kind.DATA, 1);
    put(1, 1, Kind.DATA, 2);

    assertThat(cache.sizeBytes()).isGreaterThan(2 * BlockCache.ENTRY_OVERHEAD_BYTES);
  }

  @Test
  void filesDoNotSeeEachOthersBlocks() {
    long first = cache.newId();
    long second = cache.newId();
    put(first, 7, Kind.DATA, 100);

    Block found = cache.get(first, 7);
    assertThat(found).isNotNull();
    check(found, first, 7);
    found.release();
    assertThat(cache.get(second, 7)).isNull();
    assertThat(cache.hits()).isEqualTo(1);
    assertThat(cache.misses()).isEqualTo(1);
  }

  @Test
  void aRemovedBlockIsGone() {
    put(1, 7, Kind.DATA, 10);
    cache.remove(1, 7);

    assertThat(cache.get(1, 7)).isNull();
    assertThat(cache.sizeBytes()).isZero();
  }

  @Test
  void aBlockThatIsReadWhileItLeavesKeepsItsContents() {
    Block held = pinned(1, 7, Kind.DATA, BLOCK);
    cache.remove(1, 7);
    for (int i = 0; i < 1000; i++) {
      put(2, i, Kind.DATA, BLOCK);
    }

    check(held, 1, 7);
    assertThat(cache.blocksInUse()).isEqualTo(1);
    held.release();
    assertThat(cache.blocksInUse()).isZero();
    assertThat(held.tryPin(1, 7)).isFalse();
    assertThatIllegalStateException().isThrownBy(held::release);
  }

  @Test
  void theSecondOfTwoThatReadTheSameBlockGetsTheFirstOnes() {
    Block first = cache.reserve(1, 7, Kind.DATA, 100);
    Block second = cache.reserve(1, 7, Kind.DATA, 100);
    fill(first, 1, 7);
    fill(second, 1, 7);

    assertThat(cache.publish(first)).isSameAs(first);
    assertThat(cache.publish(second)).isSameAs(first);
    first.release();
    first.release();
    assertThat(cache.blocksInUse()).isZero();
  }

  @Test
  void aBlockThatIsRememberedIsFoundAgainUntilItHasLeft() {
    Block block = pinned(1, 7, Kind.META, 100);
    block.release();
    for (int i = 0; i < 100; i++) {
      assertThat(cache.getAgain(block, 1, 7)).isTrue();
      check(block, 1, 7);
      block.release();
    }
    cache.remove(1, 7);

    assertThat(cache.getAgain(block, 1, 7)).isFalse();
    assertThat(cache.hits()).isEqualTo(100);
  }

  @Test
  void whenReadersHoldAllMemoryABlockGetsAnArrayOfItsOwn() {
    List<Block> held = new ArrayList<>();
    for (int i = 0; cache.outside() == 0; i++) {
      held.add(pinned(1, i, Kind.DATA, BLOCK));
    }
    assertThat(held).hasSizeGreaterThan(50);
    Block last = held.getLast();
    check(last, 1, held.size() - 1);
    assertThat(holds(1, held.size() - 1)).isFalse();

    held.forEach(Block::release);
    put(2, 1, Kind.DATA, BLOCK);
    assertThat(holds(2, 1)).isTrue();
    assertThat(cache.blocksInUse()).isZero();
  }

  @Test
  void sizesTakeMemoryFromEachOther() {
    int[] sizes = {100, 3000, 4096, 5000, 20_000, 70_000, 120_000};
    for (int round = 0; round < 3; round++) {
      for (int size : sizes) {
        for (int i = 0; i < 400; i++) {
          put(size, i, Kind.DATA, size);
        }
      }
    }

    assertThat(cache.outside()).isZero();
    assertThat(cache.blocksInUse()).isZero();
  }

  @Test
  void aCacheWithoutCapacityKeepsNothing() {
    BlockCache none = new BlockCache(0);
    Block block = none.publish(none.reserve(1, 7, Kind.DATA, 10));
    block.release();

    assertThat(none.sizeBytes()).isZero();
    assertThat(none.get(1, 7)).isNull();
    assertThat(none.outside()).isEqualTo(1);
  }

  @Test
  void aBlockThatWouldFillMuchOfTheCacheIsDeclined() {
    put(1, 7, Kind.DATA, 200_000);

    assertThat(holds(1, 7)).isFalse();
    assertThat(cache.sizeBytes()).isZero();
    assertThat(cache.outside()).isEqualTo(1);
  }

  @Test
  void aNegativeCapacityIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new BlockCache(-1))
        .withMessageContaining("-1");
  }

  @Test
  void indexesAndFiltersStayWhenDataFloodsTheCache() {
    for (int i = 0; i < 20; i++) {
      put(1, i, Kind.META, BLOCK);
    }
    for (int i = 0; i < 1000; i++) {
      put(2, i, Kind.DATA, BLOCK);
      assertThat(cache.sizeBytes()).isLessThanOrEqualTo(cache.capacityBytes());
    }

    for (int i = 0; i < 20; i++) {
      assertThat(holds(1, i)).as("block " + i).isTrue();
    }
    assertThat(cache.sizeBytes()).isGreaterThan(cache.capacityBytes() / 2);
  }

  @Test
  void indexesAndFiltersPushDataOutButNeverTakeAll() {
    for (int i = 0; i < 60; i++) {
      put(2, i, Kind.DATA, BLOCK);
    }
    for (int i = 0; i < 1000; i++) {
      put(1, i, Kind.META, BLOCK);
      assertThat(cache.sizeBytes()).isLessThanOrEqualTo(cache.capacityBytes());
    }

    assertThat(cache.metaBytes()).isLessThanOrEqualTo(cache.capacityBytes() * 3 / 4);
    assertThat(cache.sizeBytes()).isGreaterThan(cache.metaBytes());
  }

  @Test
  void peekingCountsNothing() {
    assertThat(cache.peek(1, 1)).isNull();

    assertThat(cache.hits() + cache.misses()).isZero();
  }

  @Test
  void aLargeCacheTakesMemoryAsItFills() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    BlockCache large = new BlockCache(1L << 30);
    int blocks = (20 << 20) / BLOCK;
    for (int offset = 0; offset < blocks; offset++) {
      Block block = large.reserve(1, offset, Kind.DATA, BLOCK);
      fill(block, 1, offset);
      large.publish(block).release();
    }
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(128 << 20);
    for (int offset = 0; offset < blocks; offset++) {
      check(large.peek(1, offset), 1, offset);
    }
  }

  @Test
  void readersOfALargeCacheNeitherAllocateItsMemoryNorWaitForIt() {
    BlockCache large = new BlockCache(1L << 30);
    AtomicInteger requests = new AtomicInteger();
    large.onShortage(requests::incrementAndGet);
    int offset = 0;
    for (int round = 1; round <= 2; round++) {
      for (int i = 0; i < 5_000; i++) {
        large.publish(large.reserve(1, offset++, Kind.DATA, BLOCK)).release();
      }

      assertThat(requests).hasValue(round);
      assertThat(large.sizeBytes() >> 20).isBetween(round * 60L, round * 70L);
      assertThat(large.sizeBytes() / (BLOCK + BlockCache.ENTRY_OVERHEAD_BYTES) + large.outside())
          .as("nothing was evicted")
          .isEqualTo(offset);
      large.grow();
    }
  }
}
