package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.Comparator;
import java.util.List;

/** The smallest and the largest key of a set of tables. */
final class TableBounds {
  private TableBounds() {}

  static Slice smallest(List<TableMetadata> tables) {
    return tables.stream()
        .map(TableMetadata::smallest)
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  static Slice largest(List<TableMetadata> tables) {
    return tables.stream().map(TableMetadata::largest).max(Comparator.naturalOrder()).orElseThrow();
  }

  /** The tables of a level that lie in their range. */
  static List<TableMetadata> overlapping(Levels levels, int level, List<TableMetadata> tables) {
    return levels.overlapping(level, smallest(tables), largest(tables));
  }

  static boolean isWithin(TableMetadata table, Slice from, Slice to) {
    return table.smallest().compareTo(from) >= 0 && table.largest().compareTo(to) <= 0;
  }
}
