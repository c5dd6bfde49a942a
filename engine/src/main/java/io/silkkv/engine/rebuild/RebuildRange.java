package io.silkkv.engine.rebuild;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.version.TableMetadata;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The keys of {@code [start, end)}. */
public record RebuildRange(Slice start, Slice end) {
  static RebuildRange of(TableMetadata table) {
    Slice largest = table.largest();
    return new RebuildRange(table.smallest(), table.endsBefore(largest) ? largest : after(largest));
  }

  /** The smallest key that is greater than the given one. */
  static Slice after(Slice key) {
    return Slice.wrap(Arrays.copyOf(key.toByteArray(), key.length() + 1));
  }

  /** The keys that are in both lists, which are in key order. */
  public static List<RebuildRange> common(List<RebuildRange> some, List<RebuildRange> others) {
    List<RebuildRange> common = new ArrayList<>();
    for (RebuildRange one : some) {
      for (RebuildRange other : others) {
        if (one.contains(other.start)) {
          common.add(other.cutBy(one));
        } else if (other.contains(one.start)) {
          common.add(one.cutBy(other));
        }
      }
    }
    return common;
  }

  boolean contains(Slice key) {
    return start.compareTo(key) <= 0 && key.compareTo(end) < 0;
  }

  /** The first part of this range that lies wholly inside or wholly outside another. */
  RebuildRange cutBy(RebuildRange other) {
    Slice bound = other.start.compareTo(start) > 0 ? other.start : other.end;
    return bound.compareTo(start) > 0 && contains(bound) ? new RebuildRange(start, bound) : this;
  }
}
