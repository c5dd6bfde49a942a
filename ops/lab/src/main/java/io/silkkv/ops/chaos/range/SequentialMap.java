package io.silkkv.ops.chaos.range;

import io.silkkv.ops.chaos.range.Action.Change;
import io.silkkv.ops.chaos.range.Action.Read;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A sorted map that takes one call at a time: what the store must seem to be. Nobody changes one
 * once it has been returned.
 */
record SequentialMap(NavigableMap<Integer, Cell> cells) {
  /**
   * @param version 0 if its writer was not told
   */
  record Cell(long value, long version, boolean expires) {
    @Override
    public String toString() {
      return value + "@" + version + (expires ? " with a TTL" : "");
    }
  }

  static SequentialMap empty() {
    return new SequentialMap(new TreeMap<>());
  }

  /** The tables in which one more key has expired. */
  List<SequentialMap> expiries() {
    return cells.entrySet().stream()
        .filter(cell -> cell.getValue().expires())
        .map(cell -> with(Change.deleteRange(cell.getKey(), cell.getKey() + 1)))
        .toList();
  }

  /** Empty if the call would have returned something else here. */
  Optional<SequentialMap> after(Call call) {
    SequentialMap table = this;
    Iterator<Sight> sights = call.sights().iterator();
    for (Action action : call.plan().actions()) {
      if (action instanceof Change change) {
        table = table.with(change);
      } else if (!table.shows((Read) action, sights.next())) {
        return Optional.empty();
      }
    }
    for (Map.Entry<Integer, Long> version : call.versions().entrySet()) {
      Cell cell = table.cells.get(version.getKey());
      if ((cell == null) != (version.getValue() == 0)) {
        return Optional.empty();
      } else if (cell != null) {
        table.cells.put(version.getKey(), new Cell(cell.value, version.getValue(), cell.expires));
      }
    }
    return Optional.of(call.discarded() ? this : table);
  }

  SequentialMap with(Change change) {
    NavigableMap<Integer, Cell> next = new TreeMap<>(cells);
    int slot = change.from();
    switch (change.kind()) {
      case PUT -> next.put(slot, new Cell(change.value(), 0, change.ttlMillis() > 0));
      case DELETE, DELETE_RANGE -> next.subMap(slot, change.to()).clear();
      case INCREMENT ->
          next.merge(
              slot, new Cell(1, 0, false), (old, one) -> new Cell(old.value + 1, 0, old.expires));
      case TOUCH -> next.computeIfPresent(slot, (same, old) -> new Cell(old.value, 0, true));
    }
    return new SequentialMap(next);
  }

  /** With the rows of a count too. */
  List<Sight.Row> rows(Read read) {
    NavigableMap<Integer, Cell> range = cells.subMap(read.from(), true, read.to(), false);
    return (read.reversed() ? range.descendingMap() : range)
        .entrySet().stream()
            .limit(read.limit() == 0 ? Long.MAX_VALUE : read.limit())
            .map(cell ->
                new Sight.Row(cell.getKey(), cell.getValue().value, cell.getValue().version))
            .toList();
  }

  private boolean shows(Read read, Sight sight) {
    List<Sight.Row> rows = rows(read);
    if (rows.size() != sight.count()) {
      return false;
    }
    for (int i = 0; i < sight.rows().size(); i++) {
      Sight.Row held = rows.get(i);
      Sight.Row seen = sight.rows().get(i);
      if (held.slot() != seen.slot()
          || held.value() != seen.value()
          || (held.version() != 0 && held.version() != seen.version())) {
        return false;
      }
    }
    return true;
  }
}
