package io.silkkv.ops.backup.catalog;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchPosition;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * How far the writes to each key range had come in a backup, a restore point or a watch. A range's
 * sequence never falls, also not in a split, a merge or a recovery, so it orders the backups of a
 * cluster without a clock.
 */
public final class RangeSequences {
  private static final Comparator<ByteString> KEYS = ByteString.unsignedLexicographicalComparator();

  /** Where each range but the last ends. */
  private final List<ByteString> borders;

  private final long[] byRange;
  private final long highest;

  private <T> RangeSequences(
      List<T> ranges, Function<T, ByteString> start, ToLongFunction<T> sequence) {
    this.borders = ranges.stream().skip(1).map(start).toList();
    this.byRange = ranges.stream().mapToLong(sequence).toArray();
    this.highest = Arrays.stream(byRange).max().orElseThrow();
  }

  public RangeSequences(Backup backup) {
    this(backup.shards(), Backup.Shard::start, Backup.Shard::sequence);
  }

  public RangeSequences(RestorePoint point) {
    this(
        point.getShardsList(),
        RestorePoint.Shard::getStart,
        shard -> shard.getView().getSequence());
  }

  /** Of a watch of all keys, from the text of its {@link io.silkkv.client.WatchToken}. */
  public static RangeSequences ofToken(String token) {
    return new RangeSequences(
        cursor(token).getPositionsList(), WatchPosition::getStart, WatchPosition::getSequence);
  }

  static WatchCursor cursor(String token) {
    byte[] bytes = Base64.getUrlDecoder().decode(token);
    try {
      return WatchCursor.parseFrom(ByteBuffer.wrap(bytes, 1, bytes.length - 1 - Integer.BYTES));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("not the token of a watch", e);
    }
  }

  /** The sequence of the range that has a key. */
  long at(ByteString key) {
    int found = Collections.binarySearch(borders, key, KEYS);
    return byRange[found >= 0 ? found + 1 : -found - 1];
  }

  /** No key has a larger version. */
  public long highest() {
    return highest;
  }

  /** Whether no range has come further in the other. */
  public boolean covers(RangeSequences other) {
    if (highest < other.highest) {
      return false;
    }
    int own = 0;
    int theirs = 0;
    while (byRange[own] >= other.byRange[theirs]) {
      boolean ownLast = own == borders.size();
      boolean theirLast = theirs == other.borders.size();
      if (ownLast && theirLast) {
        return true;
      }
      int ends =
          ownLast ? 1 : theirLast ? -1 : KEYS.compare(borders.get(own), other.borders.get(theirs));
      own += ends <= 0 ? 1 : 0;
      theirs += ends >= 0 ? 1 : 0;
    }
    return false;
  }

  /** Whether it has all writes of the other, and later ones. */
  boolean exceeds(RangeSequences other) {
    return covers(other) && !other.covers(this);
  }
}
