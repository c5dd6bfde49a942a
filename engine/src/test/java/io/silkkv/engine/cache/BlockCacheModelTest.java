package io.silkkv.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.cache.BlockCache.Kind;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random operations beside a map of all that was published and not removed: the cache may have
 * forgotten a block, but what it gives must be in the map, with the same contents. Freed slots are
 * filled with poison meanwhile.
 */
final class BlockCacheModelTest {
  private static final int STEPS = Rounds.of(40_000);
  private static final int FILES = 4;
  private static final int BLOCKS = 120;
  private static final int MAX_HELD = 10;

  @RegisterExtension final Seeded seeded = new Seeded();

  private record Name(long cacheId, long offset) {}

  private record Content(Kind kind, int length, byte first) {}

  private record Held(Name name, Content content, Block block) {}

  private final Map<Name, Content> published = new HashMap<>();
  private final List<Held> held = new ArrayList<>();

  private static void check(Name name, Content content, Block block) {
    assertThat(block.length()).as("length of %s", name).isEqualTo(content.length);
    for (int i = 0; i < content.length; i++) {
      if (block.array()[block.offset() + i] != (byte) (content.first + i)) {
        throw new AssertionError(name + " has other contents at " + i);
      }
    }
  }

  private static Block load(BlockCache cache, Name name, Content content) {
    Block block = cache.reserve(name.cacheId, name.offset, content.kind, content.length + 5);
    block.cut(content.length);
    for (int i = 0; i < content.length; i++) {
      block.array()[block.offset() + i] = (byte) (content.first + i);
    }
    return cache.publish(block);
  }

  private static int length(SplittableRandom random) {
    return switch (random.nextInt(10)) {
      case 0 -> 1 + random.nextInt(300);
      case 1 -> 5_000 + random.nextInt(30_000);
      default -> 2_000 + random.nextInt(3_000);
    };
  }

  private void step(BlockCache cache, SplittableRandom random) {
    Name name = new Name(1 + random.nextInt(FILES), 4096L * random.nextInt(BLOCKS));
    if (random.nextInt(40) == 0) {
      cache.remove(name.cacheId, name.offset);
      published.remove(name);
      assertThat(cache.peek(name.cacheId, name.offset)).as("removed").isNull();
      return;
    }
    Content content = published.get(name);
    Block block = cache.get(name.cacheId, name.offset);
    if (block == null) {
      if (content == null) {
        Kind kind = random.nextInt(6) == 0 ? Kind.META : Kind.DATA;
        content = new Content(kind, length(random), (byte) random.nextInt(256));
      }
      block = load(cache, name, content);
      published.put(name, content);
    } else {
      assertThat(content).as("what %s should be", name).isNotNull();
    }
    check(name, content, block);
    held.add(new Held(name, content, block));
    while (held.size() > random.nextInt(MAX_HELD)) {
      Held last = held.remove(random.nextInt(held.size()));
      check(last.name, last.content, last.block);
      last.block.release();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20 << 10, 256 << 10, 1 << 20, 16 << 20})
  void givesWhatWasPublishedAndKeepsToItsBound(int capacity) {
    BlockCache cache = new BlockCache(capacity);
    SplittableRandom random = new SplittableRandom(seeded.random().nextLong());
    for (int i = 0; i < STEPS; i++) {
      step(cache, random);
      assertThat(cache.sizeBytes()).isLessThanOrEqualTo(capacity);
      assertThat(cache.metaBytes()).isLessThanOrEqualTo(capacity * 3L / 4);
    }
    held.forEach(each -> each.block.release());

    assertThat(cache.blocksInUse()).isZero();
    assertThat(cache.hits() + cache.misses()).isPositive();
    for (Name name : published.keySet()) {
      cache.remove(name.cacheId, name.offset);
    }
    assertThat(cache.sizeBytes()).isZero();
  }
}
