package io.silkkv.ops.backup.catalog;

import java.time.Instant;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.RandomAccess;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The restore points of one follower's run on one base, by number. Their names differ only in
 * number and date. Each needs all objects that the earlier ones do. A point takes 16 bytes.
 * Immutable.
 */
final class PointSequence extends AbstractList<PointName> implements RandomAccess {
  private final PointName shared;
  private final long[] numbers;
  private final long[] millis;

  /** Takes the points in any order. */
  static final class Builder {
    private final LongStream.Builder numbersAndDates = LongStream.builder();

    void add(PointName point) {
      numbersAndDates.add(point.number()).add(point.taken().toEpochMilli());
    }

    PointSequence build(PointName shared) {
      return new PointSequence(shared, numbersAndDates.build().toArray());
    }
  }

  private PointSequence(PointName shared, long[] pairs) {
    this.shared = shared;
    this.numbers =
        IntStream.range(0, pairs.length / 2)
            .mapToLong(i -> pairs[2 * i])
            .sorted()
            .distinct()
            .toArray();
    this.millis = new long[numbers.length];
    for (int i = 0; i < pairs.length; i += 2) {
      millis[Arrays.binarySearch(numbers, pairs[i])] = pairs[i + 1];
    }
  }

  /** What the names of a point's sequence have in common. */
  static PointName sharedBy(PointName point) {
    return numbered(point, 0, 0);
  }

  private static PointName numbered(PointName point, long number, long millis) {
    return new PointName(
        point.base(),
        point.series(),
        number,
        Instant.ofEpochMilli(millis),
        point.interval(),
        point.run(),
        point.partial());
  }

  String base() {
    return shared.base();
  }

  PointName last() {
    return get(size() - 1);
  }

  @Override
  public PointName get(int index) {
    return numbered(shared, numbers[index], millis[index]);
  }

  @Override
  public int size() {
    return numbers.length;
  }
}
