package io.silkkv.ops.chaos.range;

import java.util.List;

/**
 * What a read has returned.
 *
 * @param rows in the order of the read; none for a count
 */
record Sight(long count, List<Row> rows) {
  record Row(int slot, long value, long version) {
    @Override
    public String toString() {
      return slot + "=" + value + "@" + version;
    }
  }

  static Sight of(List<Row> rows) {
    return new Sight(rows.size(), rows);
  }

  static Sight counted(long count) {
    return new Sight(count, List.of());
  }

  @Override
  public String toString() {
    return rows.isEmpty() ? count + " keys" : rows.toString();
  }
}
