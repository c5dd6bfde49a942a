package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** What an engine should hold: a log of batches, and a map that is the result of applying them. */
final class EngineModel {
  /** A batch, and the table that is ingested after it unless that is empty. */
  record Entry(WriteBatch batch, NavigableMap<Slice, Slice> table, LogPosition position) {
    Entry(WriteBatch batch, LogPosition position) {
      this(batch, Collections.emptyNavigableMap(), position);
    }
  }

  private final List<Entry> log = new ArrayList<>();

  /** The state after so many entries, so that {@link #state} need not replay the whole log. */
  private final NavigableMap<Slice, VersionedValue> newest = new TreeMap<>();

  private int applied;

  /** Makes the next log entry. The engine has still to apply it. */
  Entry append(WriteBatch batch) {
    LogPosition last = last();
    LogPosition next =
        new LogPosition(
            last.term() + (log.size() % 7 == 0 ? 1 : 0),
            last.index() + 1,
            last.sequence() + batch.count());
    Entry entry = new Entry(batch, next);
    log.add(entry);
    return entry;
  }

  /** Makes the next log entry an ingest, which may leave a gap in the sequences. */
  Entry appendIngest(RandomGenerator random, int keys) {
    NavigableMap<Slice, Slice> table = new TreeMap<>();
    for (int i = random.nextInt(random.nextBoolean() ? 2 : 40); i >= 0; i--) {
      table.put(randomKey(random, keys), randomValue(random));
    }
    WriteBatch before = new WriteBatch();
    if (table.size() > 1 && random.nextInt(3) == 0) {
      before.deleteRange(table.firstKey(), table.lastKey());
    }
    return appendIngest(before, table, random.nextInt(4) == 0 ? 1L << 32 : 0);
  }

  Entry appendIngest(WriteBatch before, NavigableMap<Slice, Slice> table, long gap) {
    LogPosition last = last();
    long sequence = last.sequence() + before.count() + 1 + gap;
    Entry entry =
        new Entry(
            before, table, new LogPosition(Math.max(1, last.term()), last.index() + 1, sequence));
    log.add(entry);
    return entry;
  }

  LogPosition last() {
    return log.isEmpty() ? LogPosition.NONE : log.getLast().position;
  }

  /** Entries after an index, oldest first: what a replica replays after a restart. */
  List<Entry> after(long index) {
    return List.copyOf(log.subList((int) index + 1, log.size()));
  }

  /** The position of an entry. */
  LogPosition position(long index) {
    return index < 0 ? LogPosition.NONE : log.get((int) index).position;
  }

  /** The live keys after the entry of an index. */
  NavigableMap<Slice, VersionedValue> stateAt(long index) {
    NavigableMap<Slice, VersionedValue> state = new TreeMap<>();
    log.subList(0, (int) index + 1).forEach(entry -> apply(entry, state));
    return state;
  }

  /** Does to a map what an entry does to an engine. */
  static void apply(Entry entry, NavigableMap<Slice, VersionedValue> state) {
    long sequence =
        entry.position.sequence() - entry.batch.count() - (entry.table.isEmpty() ? 0 : 1);
    for (WriteBatch.Mutation mutation : entry.batch.mutations()) {
      long at = ++sequence;
      mutation.accept(
          put -> state.put(put.key(), new VersionedValue(put.value(), at)),
          delete -> state.remove(delete.key()),
          range -> state.subMap(range.start(), range.end()).clear());
    }
    entry.table.forEach(
        (key, value) -> state.put(key, new VersionedValue(value, entry.position.sequence())));
  }

  NavigableMap<Slice, VersionedValue> state() {
    while (applied < log.size()) {
      apply(log.get(applied++), newest);
    }
    return new TreeMap<>(newest);
  }

  static WriteBatch randomBatch(RandomGenerator random, int keys) {
    WriteBatch batch = new WriteBatch();
    int count = random.nextInt(10) == 0 ? 0 : 1 + random.nextInt(6);
    for (int i = 0; i < count; i++) {
      Slice key = randomKey(random, keys);
      if (random.nextInt(4) == 0) {
        batch.delete(key);
      } else if (random.nextInt(20) == 0) {
        Slice other = randomKey(random, keys);
        int order = key.compareTo(other);
        if (order != 0) {
          batch.deleteRange(order < 0 ? key : other, order < 0 ? other : key);
        }
      } else {
        batch.put(key, randomValue(random));
      }
    }
    return batch;
  }

  /** Keys of different lengths, some the prefix of others, bytes above 127 among them. */
  static Slice randomKey(RandomGenerator random, int keys) {
    return key(random.nextInt(keys));
  }

  static Slice key(int number) {
    byte[] key = new byte[number % 5];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) ((number * 53) >> i);
    }
    return Slice.wrap(key);
  }

  private static Slice randomValue(RandomGenerator random) {
    int size =
        switch (random.nextInt(12)) {
          case 0 -> 0;
          case 1 -> 2000;
          default -> random.nextInt(80);
        };
    byte[] value = new byte[size];
    random.nextBytes(value);
    return Slice.wrap(value);
  }

  /** Compares a view with a state in every way that a reader has. */
  static void assertShows(ReadView view, NavigableMap<Slice, VersionedValue> expected) {
    try (Cursor cursor = view.cursor(null, null)) {
      List<Slice> forward = new ArrayList<>();
      for (cursor.first(); cursor.valid(); cursor.next()) {
        assertThat(new VersionedValue(cursor.value().copy(), cursor.version()))
            .isEqualTo(expected.get(cursor.key()));
        forward.add(cursor.key().copy());
      }
      assertThat(forward).isEqualTo(List.copyOf(expected.keySet()));
      List<Slice> backward = new ArrayList<>();
      for (cursor.last(); cursor.valid(); cursor.prev()) {
        assertThat(new VersionedValue(cursor.value().copy(), cursor.version()))
            .isEqualTo(expected.get(cursor.key()));
        backward.add(cursor.key().copy());
      }
      assertThat(backward).isEqualTo(List.copyOf(expected.descendingKeySet()));
    }
    expected.forEach((key, value) -> assertThat(view.get(key)).isEqualTo(value));
  }
}
