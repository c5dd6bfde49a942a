package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Condition.NoneNewer;
import io.silkkv.raftsm.command.KeyInterval;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The shard as the range conditions of one log entry see it, with the entry's mutations so far.
 * Confined to the thread that applies.
 */
final class EntryRanges {

  private final StorageEngine engine;
  private final PendingWrites pending;
  private final RangeChecks checks = new RangeChecks(this::firstNewer);

  /** The keys that the entry has put, unless they were found to be gone again. */
  private final NavigableSet<Slice> put = new TreeSet<>();

  /** How many of the entry's mutations {@link #put} reflects. */
  private int indexed;

  EntryRanges(StorageEngine engine, PendingWrites pending) {
    this.engine = engine;
    this.pending = pending;
  }

  /** See {@link RangeChecks#firstFailed}. No scan can have read at a sequence of this entry. */
  int firstFailed(List<Condition> conditions) {
    List<WriteBatch.Mutation> mutations = pending.mutations();
    for (; indexed < mutations.size(); indexed++) {
      if (mutations.get(indexed) instanceof WriteBatch.Put each) {
        put.add(each.key());
      }
    }
    long reached = engine.applied().sequence();
    return checks.firstFailed(conditions, range -> range.sequence() > reached || hasPut(range));
  }

  private boolean hasPut(NoneNewer range) {
    Iterator<Slice> keys = put.subSet(range.key(), range.end()).iterator();
    while (keys.hasNext()) {
      if (pending.version(keys.next()) > 0) {
        return true;
      }
      keys.remove();
    }
    return false;
  }

  /** Of the engine's keys that the entry has left alive. */
  private @Nullable Slice firstNewer(Slice start, Slice end, long sequence) {
    Slice key = engine.firstNewer(start, end, sequence, pending.clock());
    while (key != null && pending.version(key) == 0) {
      key = engine.firstNewer(KeyInterval.next(key), end, sequence, pending.clock());
    }
    return key;
  }
}
