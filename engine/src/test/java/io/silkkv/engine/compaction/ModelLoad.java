package io.silkkv.engine.compaction;

import io.silkkv.engine.compaction.ModelTree.Cell;
import io.silkkv.engine.compaction.ModelTree.Kind;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** What clients write to one shard of a {@link NodeModel}. */
final class ModelLoad {
  /** Between two keys of the first data, so that others fit in. */
  private static final int GAP = 1 << 14;

  private static final int LOCK_BYTES = 64;

  enum Keys {
    UNIFORM,
    /** Half of the writes go to a sixteenth of the keys, which are scattered. */
    SKEWED,
    ASCENDING,
    /** Ascending, in the middle of the others. */
    SORTED_BETWEEN,
    /** New keys, anywhere. */
    GROWING,
    /** A third of the writes are deletes. */
    DELETES,
    /** New keys, anywhere, that are deleted in the order of their writing. */
    TTLS,
    /** New keys at one end of a range, and deletes at the other. */
    QUEUE,
    /** A lock is taken and released before all other keys, and a counter is after them. */
    LOCKS,
    /** A third of the data is in large values, and only those are overwritten. */
    MIXED_VALUES,
    LARGE_VALUES
  }

  private final Keys keys;
  private final int count;
  private final long keyBytes;
  private final RandomGenerator random;
  private int writes;

  ModelLoad(Keys keys, int count, long shardBytes, RandomGenerator random) {
    this.keys = keys;
    this.count = count;
    this.keyBytes = shardBytes / count;
    this.random = random;
  }

  /** What the shard holds at first, in key order. */
  List<Cell> data() {
    return IntStream.range(0, count).mapToObj(this::old).toList();
  }

  private Cell old(int index) {
    boolean large = keys == Keys.LARGE_VALUES || (keys == Keys.MIXED_VALUES && index % 3 == 0);
    return new Cell((1 + index) * GAP, large ? Kind.LARGE : Kind.PUT, keyBytes, 0);
  }

  Cell next() {
    int turn = writes++;
    int middle = count / 2 * GAP + 1;
    return switch (keys) {
      case UNIFORM, LARGE_VALUES -> old(random.nextInt(count));
      case SKEWED ->
          old((int) (Math.round(Math.pow(random.nextDouble(), 4) * count) * 7919 % count));
      case ASCENDING -> put((count + 1) * GAP + turn);
      case SORTED_BETWEEN -> put(middle + turn % (GAP - 1));
      case GROWING -> put(scattered(turn));
      case DELETES ->
          turn % 3 == 0 ? delete(old(random.nextInt(count)).key()) : old(random.nextInt(count));
      case TTLS ->
          turn % 2 == 0 || turn < count
              ? put(scattered(turn / 2))
              : delete(scattered((turn - count) / 2));
      case QUEUE ->
          turn % 2 == 0 || turn < count / 5
              ? put(middle + turn / 2 % (GAP - 1))
              : delete(middle + (turn - count / 5) / 2 % (GAP - 1));
      case LOCKS ->
          new Cell(
              turn % 3 == 2 ? Integer.MAX_VALUE : 1,
              turn % 3 == 1 ? Kind.DELETE : Kind.PUT,
              LOCK_BYTES,
              0);
      case MIXED_VALUES -> old(random.nextInt(count / 3) * 3);
    };
  }

  /** The nth of many distinct keys between the first ones. */
  private int scattered(int nth) {
    return (1 + (int) (nth * 7919L % count)) * GAP + 1 + nth / count;
  }

  private Cell put(int key) {
    return new Cell(key, Kind.PUT, keyBytes, 0);
  }

  private Cell delete(int key) {
    return new Cell(key, Kind.DELETE, keyBytes, 0);
  }
}
