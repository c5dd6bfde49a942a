package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Update;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The mutations of one log entry so far, and the shard as its conditions see it with them.
 *
 * <p>A condition of a few bytes may name a value of megabytes. So no stored value is kept, only its
 * version and length. Once the entry has read a large value, it fetches only those that are short
 * enough to match. Memory is bounded by the entry's size plus one value, and the values that it
 * touches.
 *
 * <p>Confined to the thread that applies.
 */
final class PendingWrites {
  private static final KeyState ABSENT = new KeyState(0, -1, null, 0);

  /**
   * Most values are short, so an entry fetches this much before it asks for their lengths first.
   */
  private static final long UNCHECKED_BYTES = 64 << 10;

  private final StorageEngine engine;

  /** What a draft follows; null when that is the engine. */
  private final @Nullable PendingWrites before;

  private final WriteBatch batch = new WriteBatch();
  private final long firstSequence;
  private final NavigableMap<Slice, KeyState> known = new TreeMap<>();

  /** Deleted ranges, start to end, without overlaps. What is in {@link #known} is newer. */
  private final NavigableMap<Slice, Slice> deleted = new TreeMap<>();

  /** How many mutations the two maps reflect: an entry without conditions never fills them. */
  private int indexed;

  private long clock;

  /** Null until a range condition comes. */
  private @Nullable EntryRanges ranges;

  /** Of the values that were fetched from the engine; 0 in a draft. */
  private long fetchedBytes;

  /**
   * @param length of the value; negative when the key is absent
   * @param value a view of the entry's own bytes; null when only the engine has the value
   */
  private record KeyState(long version, int length, @Nullable Slice value, long expiresAt) {}

  PendingWrites(StorageEngine engine, long clock) {
    this(engine, null, engine.applied().sequence() + 1, clock);
  }

  private PendingWrites(
      StorageEngine engine, @Nullable PendingWrites before, long firstSequence, long clock) {
    this.engine = engine;
    this.before = before;
    this.firstSequence = firstSequence;
    this.clock = clock;
  }

  /**
   * Further mutations, which see these, but count only once they are {@linkplain #addAll added}.
   */
  PendingWrites draft() {
    return new PendingWrites(engine, this, sequence() + 1, clock);
  }

  void add(Mutation mutation) {
    batch.add(mutation);
  }

  void addAll(PendingWrites draft) {
    draft.batch.mutations().forEach(batch::add);
  }

  List<Mutation> mutations() {
    return batch.mutations();
  }

  /** The shard's time for what follows. */
  void moveClock(long millis) {
    clock = millis;
  }

  long clock() {
    return clock;
  }

  /** Sequence of the last mutation. */
  long sequence() {
    return firstSequence + batch.count() - 1;
  }

  /** Writes all mutations to the engine as one batch, and returns it. */
  WriteBatch write(long term, long index) {
    engine.write(batch.at(clock), new LogPosition(term, index, sequence()));
    return batch;
  }

  /** The index of a command's first condition that fails; their number if none does. */
  int firstFailed(Command command) {
    List<Condition> conditions = command.conditions();
    int failed = command.readsRanges() ? ranges().firstFailed(conditions) : conditions.size();
    for (int i = 0; i < failed; i++) {
      if (!holds(conditions.get(i))) {
        return i;
      }
    }
    return failed;
  }

  private EntryRanges ranges() {
    if (before != null) {
      // Conditions come before a draft's mutations.
      return before.ranges();
    } else if (ranges == null) {
      ranges = new EntryRanges(engine, this);
    }
    return ranges;
  }

  private boolean holds(Condition condition) {
    return condition.match(
        absent -> !isLive(state(absent.key())),
        present -> isLive(state(present.key())),
        equals -> isLive(state(equals.key())) && version(equals.key()) == equals.version(),
        equals -> hasValue(equals.key(), equals.value()),
        judgedTogether -> true);
  }

  /** 0 when the key is absent. */
  long version(Slice key) {
    KeyState state = state(key);
    return isLive(state) ? state.version() : 0;
  }

  /** Whether a key's value is too long to be worth fetching. False proves nothing. */
  boolean isKnownLongerThan(Slice key, int length) {
    return checksLengths() && isLive(state(key)) && state(key).length() > length;
  }

  private boolean checksLengths() {
    return before == null ? fetchedBytes >= UNCHECKED_BYTES : before.checksLengths();
  }

  /** Null when the key is absent or has expired. */
  @Nullable VersionedValue get(Slice key) {
    if (checksLengths() && !isLive(state(key))) {
      return null;
    }
    VersionedValue stored = stored(key);
    return stored == null || VersionedValue.isOver(stored.expiresAt(), clock) ? null : stored;
  }

  /** 0 when the key has no TTL, or is absent. */
  long expiresAt(Slice key) {
    KeyState state = state(key);
    return isLive(state) ? state.expiresAt() : 0;
  }

  /** Whether the key's time has passed, and nothing has deleted it yet. */
  boolean hasExpired(Update.Expire expire) {
    Slice key = expire.key();
    // A shortcut to the same answer, which reads no file.
    return (VersionedValue.isOver(expire.expiresAt(), clock)
            && unchangedSince(key, expire.sequence()))
        || VersionedValue.isOver(state(key).expiresAt(), clock);
  }

  private boolean unchangedSince(Slice key, long sequence) {
    return recall(key) == null
        && (before == null
            ? engine.unchangedSince(key, sequence)
            : before.unchangedSince(key, sequence));
  }

  private boolean isLive(KeyState state) {
    return state.length() >= 0 && !VersionedValue.isOver(state.expiresAt(), clock);
  }

  private boolean hasValue(Slice key, Slice value) {
    KeyState state = checksLengths() ? state(key) : recall(key);
    if (state != null && state.length() != value.length()) {
      return false;
    }
    VersionedValue found = get(key);
    return found != null && found.value().equals(value);
  }

  /** Also when it has expired. */
  @Nullable VersionedValue stored(Slice key) {
    KeyState state = recall(key);
    if (state == null || (state.value() == null && state.length() >= 0)) {
      return before == null ? fetch(key) : before.stored(key);
    }
    return state.value() == null
        ? null
        : new VersionedValue(state.value(), state.version(), state.expiresAt());
  }

  private @Nullable VersionedValue fetch(Slice key) {
    VersionedValue stored = engine.stored(key);
    if (stored == null) {
      known.put(key, ABSENT);
    } else {
      known.put(
          key, new KeyState(stored.version(), stored.value().length(), null, stored.expiresAt()));
      fetchedBytes += stored.value().length();
    }
    return stored;
  }

  private KeyState state(Slice key) {
    KeyState state = recall(key);
    if (state != null) {
      return state;
    } else if (before != null) {
      return before.state(key);
    }
    KeyMetadata stored = engine.metadata(key);
    state =
        stored == null
            ? ABSENT
            : new KeyState(stored.version(), stored.valueBytes(), null, stored.expiresAt());
    known.put(key, state);
    return state;
  }

  /** Null when only the engine can tell. */
  private @Nullable KeyState recall(Slice key) {
    while (indexed < batch.count()) {
      long version = firstSequence + indexed;
      Mutation mutation = batch.mutations().get(indexed++);
      mutation.accept(
          put ->
              known.put(
                  put.key(),
                  new KeyState(version, put.value().length(), put.value(), put.expiresAt())),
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
