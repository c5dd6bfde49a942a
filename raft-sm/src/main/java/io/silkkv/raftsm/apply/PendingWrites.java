package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.Condition;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The mutations of one log entry so far, and the shard as its conditions see it with them.
 *
 * <p>A condition of a few bytes may name a value of megabytes. So no stored value is kept, only its
 * version and length. A key is read again only to compare it with a value of the same length, which
 * the entry had to carry. Memory is bounded by the entry's size plus one value.
 *
 * <p>Confined to the thread that applies.
 */
final class PendingWrites {
  private static final KeyState ABSENT = new KeyState(0, -1, null);

  private final StorageEngine engine;
  private final WriteBatch batch = new WriteBatch();
  private final long firstSequence;
  private final NavigableMap<Slice, KeyState> known = new TreeMap<>();

  /** Deleted ranges, start to end, without overlaps. What is in {@link #known} is newer. */
  private final NavigableMap<Slice, Slice> deleted = new TreeMap<>();

  /** How many mutations the two maps reflect: an entry without conditions never fills them. */
  private int indexed;

  /**
   * @param length of the value; negative when the key is absent
   * @param value a view of the entry's own bytes; null when only the engine has the value
   */
  private record KeyState(long version, int length, @Nullable Slice value) {
    boolean present() {
      return length >= 0;
    }
  }

  PendingWrites(StorageEngine engine) {
    this.engine = engine;
    this.firstSequence = engine.applied().sequence() + 1;
  }

  void add(Mutation mutation) {
    batch.add(mutation);
  }

  /** Sequence of the last mutation. */
  long sequence() {
    return firstSequence + batch.count() - 1;
  }

  /** Writes all mutations to the engine as one batch. */
  void write(long term, long index) {
    engine.write(batch, new LogPosition(term, index, sequence()));
  }

  boolean holds(Condition condition) {
    return condition.match(
        absent -> !state(absent.key()).present(),
        present -> state(present.key()).present(),
        equals -> state(equals.key()).present() && version(equals.key()) == equals.version(),
        equals -> hasValue(equals.key(), equals.value()));
  }

  /** 0 when the key is absent. */
  long version(Slice key) {
    return state(key).version();
  }

  private boolean hasValue(Slice key, Slice value) {
    KeyState state = recall(key);
    if (state == null || (state.value() == null && state.length() == value.length())) {
      VersionedValue stored = engine.get(key);
      remember(key, stored);
      return stored != null && stored.value().equals(value);
    }
    return Objects.equals(value, state.value());
  }

  private KeyState state(Slice key) {
    KeyState state = recall(key);
    return state != null ? state : remember(key, engine.get(key));
  }

  private KeyState remember(Slice key, @Nullable VersionedValue stored) {
    KeyState state =
        stored == null ? ABSENT : new KeyState(stored.version(), stored.value().length(), null);
    known.put(key, state);
    return state;
  }

  /** Null when only the engine can tell. */
  private @Nullable KeyState recall(Slice key) {
    while (indexed < batch.count()) {
      long version = firstSequence + indexed;
      Mutation mutation = batch.mutations().get(indexed++);
      mutation.accept(
          put -> known.put(put.key(), new KeyState(version, put.value().length(), put.value())),
          delete -> known.put(delete.key(), ABSENT),
          this::index);
    }
    KeyState state = known.get(key);
    return state == null && deletedAround(key) != null ? ABSENT : state;
  }

  private void index(WriteBatch.DeleteRange range) {
    known.subMap(range.start(), range.end()).clear();
    Map.Entry<Slice, Slice> first = deletedAround(range.start());
    Map.Entry<Slice, Slice> last = deletedAround(range.end());
    Slice start = first == null ? range.start() : first.getKey();
    Slice end = last == null ? range.end() : last.getValue();
    deleted.subMap(start, end).clear();
    deleted.put(start, end);
  }

  private Map.@Nullable Entry<Slice, Slice> deletedAround(Slice key) {
    Map.Entry<Slice, Slice> range = deleted.floorEntry(key);
    return range != null && key.compareTo(range.getValue()) < 0 ? range : null;
  }
}
