package io.silkkv.engine.range;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ByteSource;
import io.silkkv.engine.testkit.Seeded;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RangeDeletionsTest {
  private static final int KEYS = 40;

  @RegisterExtension final Seeded seeded = new Seeded();

  private static Slice key(int number) {
    return Slice.utf8(String.format("%02d", number));
  }

  private RangeDeletion random(long sequence) {
    int from = seeded.random().nextInt(KEYS - 1);
    int to = from + 1 + seeded.random().nextInt(KEYS - 1 - from);
    return new RangeDeletion(key(from), key(to), sequence);
  }

  private static byte[] encode(RangeDeletions ranges) {
    ByteBuffer bytes = ByteBuffer.allocate(ranges.encodedBytes());
    ranges.encode(bytes);
    assertThat(bytes.remaining()).isZero();
    return bytes.array();
  }

  private static RangeDeletions decode(byte[] bytes) {
    return RangeDeletions.decode(ByteSource.of(ByteBuffer.wrap(bytes)), bytes.length);
  }

  private static long newest(List<RangeDeletion> all, Slice key, long limit) {
    return all.stream()
        .filter(each -> each.start().compareTo(key) <= 0 && each.end().compareTo(key) > 0)
        .mapToLong(RangeDeletion::sequence)
        .filter(sequence -> sequence <= limit)
        .max()
        .orElse(0);
  }

  private static void assertSame(RangeDeletions fragments, List<RangeDeletion> all) {
    for (int number = 0; number < KEYS; number++) {
      for (long limit = 0; limit <= all.size() + 1; limit++) {
        Slice key = key(number);
        long least = limit;
        assertThat(fragments.newestOf(key, limit)).isEqualTo(newest(all, key, limit));
        assertThat(fragments.oldestAfter(key, limit))
            .isEqualTo(
                all.stream()
                    .filter(d -> d.start().compareTo(key) <= 0 && d.end().compareTo(key) > 0)
                    .mapToLong(RangeDeletion::sequence)
                    .filter(sequence -> sequence > least)
                    .min()
                    .orElse(0));
      }
    }
  }

  @Test
  void fragmentsSayWhatTheDeletionsSay() {
    for (int round = 0; round < 50; round++) {
      List<RangeDeletion> all = new ArrayList<>();
      RangeDeletions one = RangeDeletions.NONE;
      List<RangeDeletions> parts = new ArrayList<>();
      int count = 1 + seeded.random().nextInt(12);
      for (int i = 1; i <= count; i++) {
        RangeDeletion next = random(i);
        all.add(next);
        one = one.with(only(next));
        if (parts.isEmpty() || seeded.random().nextInt(3) == 0) {
          parts.add(RangeDeletions.NONE);
        }
        int at = seeded.random().nextInt(parts.size());
        parts.set(at, parts.get(at).with(only(next)));
      }
      assertSame(one, all);
      assertSame(RangeDeletions.merged(parts), all);
      assertSame(decode(encode(one)), all);
      assertThat(one.largestSequence()).isEqualTo(count);
      assertThat(one.smallestSequence()).isEqualTo(1);
    }
  }

  @Test
  void batchesSayWhatTheirDeletionsSayAtTheEndOfEach() {
    for (int round = 0; round < 50; round++) {
      List<RangeDeletion> all = new ArrayList<>();
      List<Integer> ends = new ArrayList<>();
      RangeDeletions batched = RangeDeletions.NONE;
      while (ends.size() < 4) {
        int from = all.size();
        for (int left = seeded.random().nextInt(6); left > 0; left--) {
          all.add(random(all.size() + 1));
        }
        batched = batched.with(RangeDeletions.ofBatch(all.subList(from, all.size())));
        ends.add(all.size());
      }
      assertThat(decode(encode(batched))).isEqualTo(batched);
      for (int end : ends) {
        for (int number = 0; number < KEYS; number++) {
          assertThat(batched.newestOf(key(number), end)).isEqualTo(newest(all, key(number), end));
        }
      }
    }
  }

  @Test
  void partIsWhatLiesInIt() {
    for (int round = 0; round < 200; round++) {
      List<RangeDeletion> all = new ArrayList<>();
      RangeDeletions one = RangeDeletions.NONE;
      for (int i = 1; i <= 6; i++) {
        all.add(random(i));
        one = one.with(only(all.get(i - 1)));
      }
      RangeDeletion cut = random(1);
      RangeDeletions inside = one.within(cut.start(), cut.end());
      RangeDeletions left = one.within(null, cut.start());
      RangeDeletions right = one.within(cut.end(), null);
      for (int number = 0; number < KEYS; number++) {
        Slice key = key(number);
        boolean before = key.compareTo(cut.start()) < 0;
        boolean behind = key.compareTo(cut.end()) >= 0;
        long expected = newest(all, key, 99);
        assertThat(left.newestOf(key, 99)).isEqualTo(before ? expected : 0);
        assertThat(inside.newestOf(key, 99)).isEqualTo(before || behind ? 0 : expected);
        assertThat(right.newestOf(key, 99)).isEqualTo(behind ? expected : 0);
      }
    }
  }

  /** Keys of different lengths that begin with each other, since an end is stored as a suffix. */
  @Test
  void unionOfManyListsSaysWhatTheirDeletionsSay() {
    List<Slice> keys =
        Stream.of("", "a", "aa", "aaa", "aab", "ab", "aba", "abb", "b", "ba", "bab", "bb", "c")
            .map(Slice::utf8)
            .toList();
    for (int round = 0; round < 300; round++) {
      List<RangeDeletion> all = new ArrayList<>();
      List<RangeDeletions> lists = new ArrayList<>(Collections.nCopies(6, RangeDeletions.NONE));
      for (int sequence = 1; sequence <= 10; sequence++) {
        int from = seeded.random().nextInt(keys.size() - 1);
        int to = Math.min(keys.size() - 1, from + 1 + seeded.random().nextInt(4));
        all.add(new RangeDeletion(keys.get(from), keys.get(to), sequence));
        int at = seeded.random().nextInt(lists.size());
        lists.set(at, lists.get(at).with(only(all.get(sequence - 1))));
      }
      RangeUnion union = RangeUnion.of(lists);
      int from = seeded.random().nextInt(keys.size() - 1);
      int to = seeded.random().nextInt(from + 1, keys.size());
      long limit = seeded.random().nextInt(12);
      RangeDeletions part =
          union.merged(keys.get(from), keys.get(to), (start, end, newer, sequence) -> true);
      List<Long> deletedAt = new ArrayList<>();
      for (int at = 0; at < keys.size(); at++) {
        Slice key = keys.get(at);
        long expected = newest(all, key, limit);
        assertThat(union.newestOf(key, limit)).isEqualTo(expected);
        assertThat(part.newestOf(key, limit)).isEqualTo(at >= from && at < to ? expected : 0);
        assertThat(union.oldestAfter(key, limit))
            .isEqualTo(RangeDeletions.merged(lists).oldestAfter(key, limit));
        if (at >= from && at <= to) {
          deletedAt.add(union.oldestAfter(key, limit));
        }
      }
      long last = deletedAt.contains(0L) ? 0 : Collections.max(deletedAt);
      assertThat(union.allDeletedAt(keys.get(from), keys.get(to), limit)).isEqualTo(last);
      for (RangeDeletions list : lists) {
        assertThat(list.heapBytes()).isEqualTo(decode(encode(list)).heapBytes());
      }
    }
  }

  @Test
  void deletedPrefixIsKeptOnceAndAMergeSharesIt() {
    String prefix = "p".repeat(16_000);
    RangeDeletions one =
        RangeDeletions.NONE.with(
            only(new RangeDeletion(Slice.utf8(prefix + "/"), Slice.utf8(prefix + "0"), 1)));
    RangeDeletions other = RangeDeletions.NONE.with(only(new RangeDeletion(key(1), key(2), 2)));

    assertThat(one.heapBytes()).isBetween(16_000L, 16_100L);
    assertThat(RangeDeletions.merged(List.of(one, other)).fragment(1)).isSameAs(one.fragment(0));
  }

  @Test
  void spanIsDeletedWhenNoKeyOfItIsLeft() {
    RangeDeletions ranges =
        RangeDeletions.NONE
            .with(only(new RangeDeletion(key(1), key(5), 3)))
            .with(only(new RangeDeletion(key(5), key(8), 7)));
    assertThat(ranges.allDeletedAt(key(1), key(4), 0)).isEqualTo(3);
    assertThat(ranges.allDeletedAt(key(2), key(7), 0)).as("a view at 5 sees some").isEqualTo(7);
    assertThat(ranges.allDeletedAt(key(2), key(7), 5)).as("some were written after").isZero();
    assertThat(ranges.allDeletedAt(key(5), key(7), 5)).isEqualTo(7);
    assertThat(ranges.allDeletedAt(key(0), key(4), 0)).isZero();
    assertThat(ranges.allDeletedAt(key(6), key(8), 0)).as("the end is not deleted").isZero();
    assertThat(ranges.allDeletedAt(key(20), key(21), 0)).isZero();
  }

  @Test
  void neighboursOfTheSameTimeBecomeOneAndWhatIsNotNeededGoes() {
    RangeDeletions ranges = RangeDeletions.NONE;
    for (int i = 1; i <= 30; i++) {
      ranges = ranges.with(only(new RangeDeletion(key(0), key(i), i)));
    }
    assertThat(ranges.size()).isEqualTo(30);
    RangeDeletions left =
        RangeUnion.of(ranges).merged(null, null, (start, end, newer, sequence) -> newer == 0);
    assertThat(left.size()).isEqualTo(1);
    assertThat(left.deletions()).containsExactly(new RangeDeletion(key(0), key(30), 30));
    assertThat(
            RangeUnion.of(ranges)
                .merged(null, null, (start, end, newer, sequence) -> false)
                .isEmpty())
        .isTrue();
  }

  @Test
  void damagedBytesAreRefused() {
    byte[] bytes =
        encode(
            RangeDeletions.NONE
                .with(only(new RangeDeletion(key(1), key(5), 3)))
                .with(only(new RangeDeletion(key(3), key(8), 7))));
    int refused = 0;
    for (int i = 0; i < 3000; i++) {
      byte[] damaged = bytes.clone();
      damaged[seeded.random().nextInt(bytes.length)] = (byte) seeded.random().nextInt();
      try {
        decode(damaged);
      } catch (IllegalArgumentException e) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
    assertThatThrownBy(() -> new RangeDeletion(key(1), key(1), 1))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static RangeDeletions only(RangeDeletion deletion) {
    return RangeDeletions.ofBatch(List.of(deletion));
  }
}
