package io.silkkv.ops.backup.catalog;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;

/**
 * How far the writes to each key range had come in a backup. A range's sequence never falls, also
 * not in a split, a merge or a recovery, so it orders the backups of a cluster without a clock.
 */
public final class Sequences {
  private static final Comparator<ByteString> KEYS = ByteString.unsignedLexicographicalComparator();

  /** Where each range but the last ends. */
  private final List<ByteString> borders;

  private final long[] byRange;
  private final long highest;

  Sequences(Backup backup) {
    this.borders = backup.shards().stream().skip(1).map(Backup.Shard::start).toList();
    this.byRange = backup.shards().stream().mapToLong(Backup.Shard::sequence).toArray();
    this.highest = backup.sequence();
  }

  /** No key has a larger version. */
  public long highest() {
    return highest;
  }

  /** Whether no range has come further in the other. */
  boolean covers(Sequences other) {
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
  boolean exceeds(Sequences other) {
    return covers(other) && !other.covers(this);
  }
}
