package io.silkkv.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.silkkv.engine.cache.BlockCache.Kind;
import io.silkkv.engine.testkit.Seeded;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * How many lookups find their block, beside a cache that is known to be good: Caffeine's W-TinyLFU,
 * with space for as many blocks.
 */
final class EvictionOrderTest {
  private static final int SLOT = 4 << 10;
  private static final int SLOTS = 2_000;
  private static final int BLOCKS = 20_000;
  private static final int LOOKUPS = 300_000;

  /** Share of all lookups, in hundredths, that may be lost beside the other cache. */
  private static final double TOLERANCE = 1.5;

  @RegisterExtension final Seeded seeded = new Seeded();

  /** The block of each lookup. */
  private interface Trace {
    long next(int lookup);
  }

  /** Zipf's law with exponent 0.99; ranks are scattered over the numbers. */
  private static Trace zipf(SplittableRandom random) {
    double[] upTo = new double[BLOCKS];
    double sum = 0;
    for (int rank = 0; rank < BLOCKS; rank++) {
      sum += 1 / Math.pow(rank + 1, 0.99);
      upTo[rank] = sum;
    }
    double total = sum;
    return lookup -> {
      int found = Arrays.binarySearch(upTo, random.nextDouble() * total);
      return found < 0 ? -found - 1 : found;
    };
  }

  private static double ours(Trace trace) {
    // As many slots as the other has entries: slots beside which their cost is paid.
    BlockCache cache = new BlockCache((long) SLOTS * (SLOT + 160) * 16 / 15);
    for (int i = 0; i < LOOKUPS; i++) {
      long id = trace.next(i);
      Block block = cache.get(1, id);
      if (block == null) {
        block = cache.publish(cache.reserve(1, id, Kind.DATA, SLOT));
      }
      block.release();
    }
    assertThat(cache.sizeBytes()).isGreaterThan(SLOTS * (SLOT + 160L) * 99 / 100);
    return 100.0 * cache.hits() / LOOKUPS;
  }

  private static double caffeines(Trace trace) {
    Cache<Long, Long> cache =
        Caffeine.newBuilder().maximumSize(SLOTS).executor(Runnable::run).build();
    int hits = 0;
    for (int i = 0; i < LOOKUPS; i++) {
      long id = trace.next(i);
      if (cache.getIfPresent(id) != null) {
        hits++;
      } else {
        cache.put(id, id);
      }
    }
    return 100.0 * hits / LOOKUPS;
  }

  @Test
  void findsAsManyOfAZipfianLoadAsTinyLfu() {
    long seed = seeded.random().nextLong();

    double theirs = caffeines(zipf(new SplittableRandom(seed)));
    assertThat(theirs).isGreaterThan(50);
    assertThat(ours(zipf(new SplittableRandom(seed)))).isGreaterThan(theirs - TOLERANCE);
  }

  @Test
  void findsAsManyWhenWhatIsPopularChanges() {
    long seed = seeded.random().nextLong();

    double theirs = caffeines(moving(new SplittableRandom(seed)));
    assertThat(ours(moving(new SplittableRandom(seed)))).isGreaterThan(theirs - TOLERANCE);
  }

  private static Trace moving(SplittableRandom random) {
    Trace ranks = zipf(random);
    return lookup -> (ranks.next(lookup) + lookup / 30_000 * 4_000L) % BLOCKS;
  }

  @Test
  void findsAsManyOfAnEvenLoad() {
    long seed = seeded.random().nextLong();

    double theirs = caffeines(even(new SplittableRandom(seed)));
    assertThat(ours(even(new SplittableRandom(seed)))).isGreaterThan(theirs - TOLERANCE);
  }

  private static Trace even(SplittableRandom random) {
    return lookup -> random.nextInt(BLOCKS);
  }

  @Test
  void blocksThatAreReadOncePassBy() {
    long seed = seeded.random().nextLong();

    double alone = ours(zipf(new SplittableRandom(seed)));
    // Every second lookup is one of a scan: half of all cannot be found, the rest nearly as before.
    SplittableRandom random = new SplittableRandom(seed);
    Trace ranks = zipf(random);
    double beside = ours(lookup -> lookup % 2 == 0 ? ranks.next(lookup) : BLOCKS + lookup);
    assertThat(beside).isGreaterThan(alone / 2 - 5);
  }

  @Test
  void aBlockInUseStaysWhenAllOthersHaveLeft() {
    BlockCache cache = new BlockCache(1 << 20);
    Block held = cache.publish(cache.reserve(1, 0, Kind.DATA, SLOT));
    for (int i = 1; i < 10_000; i++) {
      cache.publish(cache.reserve(1, i, Kind.DATA, SLOT)).release();
    }

    Block found = cache.peek(1, 0);
    assertThat(found).isSameAs(held);
    assertThat(cache.outside()).isZero();
    held.release();
    held.release();
    assertThat(cache.blocksInUse()).isZero();
  }
}
