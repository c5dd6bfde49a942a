package io.silkkv.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.cache.BlockCache.Kind;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Many threads read, load, hold, forget and evict blocks of a cache that is far too small, and
 * check each byte that they are given. Freed slots are filled with poison meanwhile, so whoever
 * reads one too late sees it.
 */
final class BlockCacheConcurrencyTest {
  private static final int THREADS = 8;
  private static final int STEPS = Rounds.of(20_000);
  private static final int BLOCKS = 300;
  private static final int MAX_HELD = 12;

  @RegisterExtension final Seeded seeded = new Seeded();

  private final BlockCache cache = new BlockCache(256 << 10);

  /**
   * Small and large, so that slots of all sizes and runs of chunks alternate in the same memory.
   */
  private static int lengthOf(long id) {
    return switch ((int) id % 7) {
      case 0 -> 200;
      case 1 -> 20_000;
      case 2 -> 9_000;
      default -> 3_000 + (int) (id * 37 % 1000);
    };
  }

  private static Kind kindOf(long id) {
    return id % 5 == 0 ? Kind.META : Kind.DATA;
  }

  private static byte byteAt(long id, int index) {
    return (byte) (id * 131 + index * 7L);
  }

  private Block get(long id) {
    Block block = cache.get(1, id);
    if (block != null) {
      return block;
    }
    Block fresh = cache.reserve(1, id, kindOf(id), lengthOf(id));
    for (int i = 0; i < fresh.length(); i++) {
      fresh.array()[fresh.offset() + i] = byteAt(id, i);
    }
    return cache.publish(fresh);
  }

  private static void check(long id, Block block) {
    assertThat(block.length()).isEqualTo(lengthOf(id));
    for (int i = 0; i < block.length(); i++) {
      byte found = block.array()[block.offset() + i];
      if (found != byteAt(id, i)) {
        throw new AssertionError("block " + id + " has " + found + " at " + i);
      }
    }
  }

  private record Held(long id, Block block) {
    void giveBack() {
      check(id, block);
      block.release();
    }
  }

  private void run(SplittableRandom random) {
    List<Held> held = new ArrayList<>();
    Block[] remembered = new Block[BLOCKS];
    for (int step = 0; step < STEPS; step++) {
      int id = Math.min(random.nextInt(BLOCKS), random.nextInt(BLOCKS));
      Block last = remembered[id];
      Block block = last != null && cache.getAgain(last, 1, id) ? last : get(id);
      check(id, block);
      remembered[id] = block;
      if (random.nextInt(4) == 0) {
        held.add(new Held(id, block));
      } else {
        block.release();
      }
      if (held.size() > random.nextInt(MAX_HELD)) {
        held.remove(random.nextInt(held.size())).giveBack();
      }
      if (random.nextInt(50) == 0) {
        long gone = random.nextInt(BLOCKS);
        cache.remove(1, gone);
      }
    }
    held.forEach(Held::giveBack);
  }

  @Test
  void nobodyEverSeesTheContentsOfAnotherBlock() {
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      SplittableRandom random = new SplittableRandom(seeded.random().nextLong());
      threads.add(CompletableFuture.runAsync(() -> run(random), task -> new Thread(task).start()));
    }
    threads.forEach(CompletableFuture::join);

    assertThat(cache.blocksInUse()).as("pins that nobody gave back").isZero();
    for (long id = 0; id < BLOCKS; id++) {
      cache.remove(1, id);
    }
    assertThat(cache.sizeBytes()).isZero();
  }
}
