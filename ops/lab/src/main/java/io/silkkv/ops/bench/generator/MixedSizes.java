package io.silkkv.ops.bench.generator;

import io.silkkv.ops.bench.load.data.Draw;
import io.silkkv.ops.bench.load.data.Operation;
import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.load.data.ValueSizes;
import java.util.List;

/**
 * Small and large operations together, or the small ones alone: what SILK+'s separation of requests
 * is measured with. Small keys have the indexes below {@code smallKeys}, large ones those behind.
 * Half of the operations of each size are puts, half are gets. Scans begin anywhere and meet large
 * values where they lie.
 *
 * @param smallKeys keys with values of 100 to 1024 bytes
 * @param largeKeys keys with values of 256 KiB to 1 MiB
 * @param largeShare share of the operations that are large, 0 to 1
 * @param scanShare share of the operations that are scans, 0 to 1
 * @param scanLength entries of a scan
 * @param burst large operations and scans come so many in a row, 1 or more
 */
record MixedSizes(
    long seed,
    int smallKeys,
    int largeKeys,
    double largeShare,
    double scanShare,
    int scanLength,
    int burst) {
  private static final ValueSizes SMALL =
      new ValueSizes.Mixed(List.of(new ValueSizes.Range(1, 100, 1024, false)));
  private static final ValueSizes LARGE =
      new ValueSizes.Mixed(List.of(new ValueSizes.Range(1, 256 << 10, 1 << 20, false)));

  /** Small ones, large ones and scans. */
  OperationSource all() {
    double share = largeShare + scanShare;
    return number -> {
      Draw draw = new Draw(seed, number);
      long place = number / burst;
      if (!falls(place, share)) {
        return small(draw);
      }
      if (falls(count(place, share), largeShare / share)) {
        long key = smallKeys + draw.below(largeKeys);
        return draw.nextDouble() < 0.5
            ? Operation.putLarge(key, LARGE.size(draw))
            : Operation.getLarge(key);
      }
      return Operation.scan(draw.below(smallKeys), scanLength);
    };
  }

  /**
   * Whether one of those that make up a share of all falls on this place. They are spread evenly:
   * by chance, one system would meet more bursts in a round than the other. Each is in the middle
   * of its stretch: at the end of a round, what it does to others would not be seen.
   */
  private static boolean falls(long place, double share) {
    return count(place + 1, share) > count(place, share);
  }

  /** How many there are before a place. */
  private static long count(long place, double share) {
    return (long) (place * share + 0.5);
  }

  /** The small ones alone. */
  OperationSource smallOnly() {
    return number -> small(new Draw(seed, number));
  }

  /** How much of the load is left when the small ones are alone. */
  double smallShare() {
    return 1 - largeShare - scanShare;
  }

  private Operation small(Draw draw) {
    long key = draw.below(smallKeys);
    return draw.nextDouble() < 0.5 ? Operation.put(key, SMALL.size(draw)) : Operation.get(key);
  }

  /** Puts every key once. */
  OperationSource fill() {
    return number -> {
      Draw draw = new Draw(seed, number);
      return number < smallKeys
          ? Operation.put(number, SMALL.size(draw))
          : Operation.putLarge(number, LARGE.size(draw));
    };
  }
}
