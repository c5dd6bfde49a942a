package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.Update;
import io.silkkv.router.Arithmetic.Operator;
import io.silkkv.router.RangeTree;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys that something reads and writes, to be compared with locks. */
public record Access(List<Keys> keys) {

  /**
   * One key or a range.
   *
   * @param end behind the last key of a range; null for one key
   * @param commuting of a write that {@linkplain Command#commuting commutes}; else null
   */
  public record Keys(
      Slice first, @Nullable Slice end, boolean written, @Nullable Operator commuting) {
    public Keys(Slice first, @Nullable Slice end, boolean written) {
      this(first, end, written, null);
    }

    /** Whether the order matters in which these and others use a common key. */
    boolean conflictsWith(Keys other) {
      return (written || other.written) && (commuting == null || commuting != other.commuting);
    }

    /** Together with another use of the same key. */
    private Keys and(Keys other) {
      return new Keys(first, end, written || other.written);
    }

    boolean isEmpty() {
      return end != null && first.compareTo(end) >= 0;
    }

    /** Whether it has this key or a later one. */
    private boolean reaches(Slice key) {
      return end == null ? first.compareTo(key) >= 0 : end.compareTo(key) > 0 && !isEmpty();
    }

    /** Whether a range that overlaps these keys passes a test. */
    <V> boolean overlaps(RangeTree<Slice, V> ranges, Predicate<V> test) {
      return ranges.anyOverlapping(first, this::reaches, test);
    }

    /** What a map has for these keys. */
    <V> Collection<V> in(NavigableMap<Slice, V> map) {
      if (end != null) {
        return isEmpty() ? List.of() : map.subMap(first, end).values();
      }
      V found = map.get(first);
      return found == null ? List.of() : List.of(found);
    }
  }

  public static Access reading(List<Slice> keys) {
    return new Access(keys.stream().map(key -> new Keys(key, null, false)).toList());
  }

  /** Of the keys from start to before end. */
  public static Access reading(Slice start, Slice end) {
    return new Access(List.of(new Keys(start, end, false)));
  }

  public static Access writing(Slice key) {
    return new Access(List.of(new Keys(key, null, true)));
  }

  public static Access of(Command command) {
    List<Keys> keys = new ArrayList<>();
    command.conditions().forEach(condition -> keys.add(of(condition)));
    command.mutations().mutations().forEach(mutation -> keys.add(written(mutation)));
    Map<Slice, Update.Calculate> commuting = command.commuting();
    for (Update update : command.updates()) {
      Update.Calculate change = commuting.get(update.key());
      keys.add(
          update instanceof Update.Plain plain
              ? written(plain.mutation())
              : new Keys(
                  update.key(),
                  null,
                  true,
                  change == null ? null : change.arithmetic().operator()));
    }
    if (command.step() instanceof TransactionStep.Prepare prepare) {
      keys.addAll(reading(prepare.reads()).keys());
    }
    return new Access(keys);
  }

  /** A read of the keys whose changes commute. */
  public Access commutingAsRead() {
    return reading(
        keys.stream().filter(each -> each.commuting() != null).map(Keys::first).toList());
  }

  /** What a condition reads. */
  public static Keys of(Condition condition) {
    return new Keys(
        condition.key(),
        condition instanceof Condition.NoneNewer range ? range.end() : null,
        false);
  }

  /** A table counts as all keys from its first to its last. */
  public static Access of(Ingest ingest) {
    List<Keys> keys = new ArrayList<>();
    if (ingest.clear() != null) {
      keys.add(written(ingest.clear()));
    }
    TableSummary table = ingest.table();
    if (table != null) {
      keys.add(new Keys(table.first(), table.last(), true));
      keys.add(new Keys(table.last(), null, true));
    }
    return new Access(keys);
  }

  private static Keys written(WriteBatch.Mutation mutation) {
    return new Keys(
        mutation.key(),
        mutation instanceof WriteBatch.DeleteRange range ? range.end() : null,
        true);
  }

  /** Tells which others would wait for locks on these keys. */
  public Predicate<Access> wouldBlock() {
    NavigableMap<Slice, Keys> points = new TreeMap<>();
    RangeTree<Slice, Keys> tree = new RangeTree<>(Slice::compareTo);
    long number = 0;
    for (Keys each : keys) {
      Slice end = each.end();
      if (end == null) {
        points.merge(each.first(), each, Keys::and);
      } else if (!each.isEmpty()) {
        tree = tree.with(new RangeTree.Item<>(each.first(), end, ++number, each));
      }
    }
    RangeTree<Slice, Keys> ranges = tree;
    return other ->
        other.keys.stream()
            .anyMatch(each ->
                each.in(points).stream().anyMatch(each::conflictsWith)
                    || each.overlaps(ranges, each::conflictsWith));
  }
}
