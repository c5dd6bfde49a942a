package io.silkkv.raftsm.expiry;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a shard in the order of their expiry: those that expire first, as many as fit. A key
 * keeps its earliest time, so a renewal costs one lookup, and whoever takes the key must ask the
 * engine.
 *
 * <p>Thread-safe. The monitor is a leaf.
 */
final class DueKeys {
  /** What a key takes on the heap beside its bytes, about. */
  static final int ENTRY_BYTES = 160;

  private final LongSupplier limitBytes;

  @GuardedBy("this")
  private final NavigableSet<Due> byTime =
      new TreeSet<>(Comparator.comparingLong(Due::expiresAt).thenComparing(Due::key));

  @GuardedBy("this")
  private final Map<Slice, Due> byKey = new HashMap<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long forgotten = Long.MAX_VALUE;

  record Due(Slice key, long expiresAt) {}

  DueKeys(LongSupplier limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Takes note of the TTLs in a batch, and returns how many of their keys were unknown. */
  int addAll(WriteBatch batch) {
    int unknown = 0;
    for (WriteBatch.Mutation mutation : batch.mutations()) {
      if (mutation instanceof WriteBatch.Put put && put.expiresAt() != 0) {
        unknown += add(put.key(), put.expiresAt()) ? 1 : 0;
      }
    }
    return unknown;
  }

  /** Copies the key, and returns whether it was unknown. */
  @CanIgnoreReturnValue
  synchronized boolean add(Slice key, long expiresAt) {
    Due known = byKey.get(key);
    if (known != null) {
      if (known.expiresAt <= expiresAt) {
        return false;
      }
      remove(known);
    }
    long limit = limitBytes.getAsLong();
    if (byTime.isEmpty() || bytes + size(key) <= limit || expiresAt < byTime.last().expiresAt) {
      Due due = new Due(key.copy(), expiresAt);
      byTime.add(due);
      byKey.put(due.key, due);
      bytes += size(key);
    } else {
      forgotten = Math.min(forgotten, expiresAt);
    }
    while (bytes > limit && !byTime.isEmpty()) {
      forgotten = Math.min(forgotten, byTime.last().expiresAt);
      remove(byTime.last());
    }
    return known == null;
  }

  synchronized long bytes() {
    return bytes;
  }

  /** Removes the first key if its time is over. */
  synchronized @Nullable Due poll(long now) {
    if (byTime.isEmpty() || byTime.first().expiresAt >= now) {
      return null;
    }
    Due first = byTime.first();
    remove(first);
    return first;
  }

  /** The earliest time of any key, those that did not fit included; the largest long for none. */
  synchronized long earliest() {
    return byTime.isEmpty() ? forgotten : Math.min(forgotten, byTime.first().expiresAt);
  }

  /** Whether a key that did not fit is due. If so, the caller must add all keys again. */
  synchronized boolean takeForgotten(long now) {
    boolean due = forgotten < now;
    forgotten = due ? Long.MAX_VALUE : forgotten;
    return due;
  }

  @GuardedBy("this")
  private void remove(Due due) {
    byTime.remove(due);
    byKey.remove(due.key);
    bytes -= size(due.key);
  }

  private static long size(Slice key) {
    return ENTRY_BYTES + (long) key.length();
  }
}
