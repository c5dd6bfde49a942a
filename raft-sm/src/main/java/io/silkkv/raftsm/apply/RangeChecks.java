package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Condition.NoneNewer;
import io.silkkv.raftsm.command.Stretch;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Judges the range conditions of one log entry. However they overlap, those of one sequence search
 * no part of the engine twice. Confined to the thread that applies.
 */
final class RangeChecks {

  private final StorageEngine engine;
  private final PendingWrites pending;

  /** The keys that the entry has put, unless they were found to be gone again. */
  private final NavigableSet<Slice> put = new TreeSet<>();

  /** How many of the entry's mutations {@link #put} reflects. */
  private int indexed;

  /** Conditions that hold for the keys of the engine, by their starts. They do not overlap. */
  private final NavigableMap<Slice, NoneNewer> proven = new TreeMap<>();

  RangeChecks(StorageEngine engine, PendingWrites pending) {
    this.engine = engine;
    this.pending = pending;
  }

  boolean holds(NoneNewer condition) {
    return condition.sequence() <= pending.sequence()
        && holdsInEntry(condition)
        && holdsInEngine(condition);
  }

  private boolean holdsInEntry(NoneNewer condition) {
    List<WriteBatch.Mutation> mutations = pending.mutations();
    for (; indexed < mutations.size(); indexed++) {
      if (mutations.get(indexed) instanceof WriteBatch.Put each) {
        put.add(each.key());
      }
    }
    Iterator<Slice> keys = put.subSet(condition.key(), condition.end()).iterator();
    while (keys.hasNext()) {
      long version = pending.version(keys.next());
      if (version > condition.sequence()) {
        return false;
      } else if (version == 0) {
        keys.remove();
      }
    }
    return true;
  }

  private boolean holdsInEngine(NoneNewer condition) {
    Slice at = condition.key();
    while (at.compareTo(condition.end()) < 0) {
      Map.Entry<Slice, NoneNewer> floor = proven.floorEntry(at);
      NoneNewer known =
          floor != null && at.compareTo(floor.getValue().end()) < 0 ? floor.getValue() : null;
      if (known != null && known.sequence() <= condition.sequence()) {
        at = known.end();
        continue;
      }
      Slice next = known != null ? known.end() : proven.higherKey(at);
      Slice end = next != null && next.compareTo(condition.end()) < 0 ? next : condition.end();
      Slice newer = firstNewer(at, end, condition.sequence());
      if (at.compareTo(newer) < 0) {
        if (known != null) {
          forget(known, at, newer);
        }
        proven.put(at, new NoneNewer(at, newer, condition.sequence()));
      }
      if (newer.compareTo(end) < 0) {
        return false;
      }
      at = end;
    }
    return true;
  }

  /** Cuts a piece out of what was proven for a later sequence. */
  private void forget(NoneNewer known, Slice start, Slice end) {
    if (known.key().compareTo(start) < 0) {
      proven.put(known.key(), new NoneNewer(known.key(), start, known.sequence()));
    }
    if (end.compareTo(known.end()) < 0) {
      proven.put(end, new NoneNewer(end, known.end(), known.sequence()));
    }
  }

  /** The first newer key of the engine that the entry has left alive; else the end. */
  private Slice firstNewer(Slice start, Slice end, long sequence) {
    Slice key = engine.firstNewer(start, end, sequence, pending.clock());
    while (key != null && pending.version(key) <= sequence) {
      key = engine.firstNewer(Stretch.next(key), end, sequence, pending.clock());
    }
    return key == null ? end : key;
  }
}
