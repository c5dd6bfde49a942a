package io.silkkv.resp;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Fields and their values, in the order of their creation: those that were stored, and the changes
 * since. See {@link Value} for the format. Not thread-safe.
 */
final class HashValue implements Value {
  /** Behind the {@linkplain Fields#rank rank} of every field. */
  private static final long END = 1L << Integer.SIZE;

  private record Ranked(long rank, String field) {
    static final Comparator<Ranked> ORDER =
        Comparator.comparingLong(Ranked::rank).thenComparing(Ranked::field);

    static Ranked of(String field) {
      return new Ranked(Fields.rank(field), field);
    }
  }

  private final Fields stored;
  private final WorkBudget effort;

  /** The new values of stored fields, by offset. Empty for one that is removed. */
  private final Map<Integer, Optional<String>> replaced = new TreeMap<>();

  private final Map<String, String> added = new LinkedHashMap<>();

  /** The fields of {@link #added}; null before the first scan. */
  private @Nullable NavigableSet<Ranked> addedByRank;

  private int size;

  /** As stored; at most {@link Value#MAX_BYTES}. */
  private long bytes;

  HashValue(Fields stored, WorkBudget effort) {
    this.stored = stored;
    this.effort = effort;
    this.size = stored.size();
    this.bytes = stored.end();
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate((int) bytes);
    int from = 0;
    for (Map.Entry<Integer, Optional<String>> change : replaced.entrySet()) {
      int offset = change.getKey();
      stored.copy(from, offset, out);
      change.getValue().ifPresent(value -> write(stored.field(offset).toString(), value, out));
      from = stored.next(offset);
    }
    stored.copy(from, stored.end(), out);
    added.forEach((field, value) -> write(field, value, out));
    return out.array();
  }

  private static void write(String field, String value, ByteBuffer out) {
    out.putInt(field.length()).put(Bytes.of(field)).putInt(value.length()).put(Bytes.of(value));
  }

  int size() {
    return size;
  }

  @Nullable CharSequence get(String field) {
    String value = added.get(field);
    return value != null ? value : valueAt(stored.find(field));
  }

  private @Nullable CharSequence valueAt(int offset) {
    if (offset == Fields.MISSING) {
      return null;
    }
    Optional<String> change = replaced.isEmpty() ? null : replaced.get(offset);
    return change == null ? stored.value(offset) : change.orElse(null);
  }

  /** Visits the fields and their values. */
  void forEach(BiConsumer<CharSequence, CharSequence> visitor) {
    effort.spend(WorkBudget.ITEM * (stored.size() + added.size()));
    for (int offset = START; offset < stored.end(); offset = stored.next(offset)) {
      visit(offset, visitor);
    }
    added.forEach(visitor);
  }

  private void visit(int offset, BiConsumer<CharSequence, CharSequence> visitor) {
    CharSequence value = valueAt(offset);
    if (value != null) {
      visitor.accept(stored.field(offset), value);
    }
  }

  /**
   * Visits about {@code count} fields, from the rank that is the cursor on.
   *
   * @return the next cursor; 0 at the end
   */
  long scan(long cursor, int count, BiConsumer<CharSequence, CharSequence> visitor) {
    if (cursor < 0 || cursor >= END) {
      return 0;
    }
    Fields.Ranking ranking = stored.ranking(effort);
    NavigableSet<Ranked> later = addedByRank().tailSet(new Ranked(cursor, ""), true);
    int first = ranking.before(cursor);
    // Fields of one rank share a page.
    long end = first + count < stored.size() ? ranking.rank(first + count - 1) + 1 : END;
    int taken = 0;
    for (Ranked next : later) {
      if (next.rank() >= end) {
        break;
      } else if (++taken == count) {
        end = next.rank() + 1;
      }
      visitor.accept(next.field(), added.getOrDefault(next.field(), ""));
    }
    int behind = ranking.before(end);
    effort.spend(WorkBudget.ITEM * (taken + behind - first));
    for (int number = first; number < behind; number++) {
      visit(ranking.offset(number), visitor);
    }
    return end % END;
  }

  private NavigableSet<Ranked> addedByRank() {
    if (addedByRank == null) {
      effort.spend(8 * WorkBudget.ITEM * added.size());
      addedByRank = new TreeSet<>(Ranked.ORDER);
      added.keySet().stream().map(Ranked::of).forEach(addedByRank::add);
    }
    return addedByRank;
  }

  /** Sets all or, when the hash would be too large, none. Returns how many fields are new. */
  int putAll(Map<String, String> changes) {
    long grown = bytes;
    for (Map.Entry<String, String> change : changes.entrySet()) {
      grown +=
          bytes(change.getKey(), change.getValue()) - bytes(change.getKey(), get(change.getKey()));
    }
    if (grown > MAX_BYTES) {
      throw Refusal.ownLimit(
          "ERR the hash would have "
              + grown
              + " bytes, the limit is "
              + MAX_BYTES
              + ": split it over several keys");
    }
    int before = size;
    changes.forEach(this::put);
    return size - before;
  }

  /** Sets a field, whatever size that gives the hash. */
  void put(String field, String value) {
    int offset = stored.find(field);
    CharSequence old = valueAt(offset);
    if (old != null) {
      replaced.put(offset, Optional.of(value));
    } else {
      old = added.put(field, value);
      if (addedByRank != null) {
        addedByRank.add(Ranked.of(field));
      }
    }
    size += old == null ? 1 : 0;
    bytes += bytes(field, value) - bytes(field, old);
  }

  boolean remove(String field) {
    int offset = stored.find(field);
    CharSequence old = valueAt(offset);
    if (old != null) {
      replaced.put(offset, Optional.empty());
    } else {
      old = added.remove(field);
      if (addedByRank != null) {
        addedByRank.remove(Ranked.of(field));
      }
    }
    size -= old == null ? 0 : 1;
    bytes -= bytes(field, old);
    return old != null;
  }

  private static long bytes(String field, @Nullable CharSequence value) {
    return value == null ? 0 : 2L * Integer.BYTES + field.length() + value.length();
  }
}
