package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.propose.EntryTimes;
import io.silkkv.raftsm.ratis.log.LogSyncs;
import java.util.function.LongSupplier;

/**
 * Puts together the {@link EntryTimes} of a leader's entries. Ratis does not tell when it commits.
 * An idle applying thread starts at that moment, though; and while it is busy with earlier entries,
 * an entry waits for it whether it is committed or not.
 *
 * <p>Used by the applying thread only.
 */
final class EntryClock {
  private final LogSyncs syncs;
  private final LongSupplier committedIndex;
  private final LongSupplier nanoTime;

  /** Entries up to this one follow the last without a pause. */
  private long busyThrough = -1;

  private long busySinceNanos;

  EntryClock(LogSyncs syncs, LongSupplier committedIndex, LongSupplier nanoTime) {
    this.syncs = syncs;
    this.committedIndex = committedIndex;
    this.nanoTime = nanoTime;
  }

  void applying(long index) {
    if (index > busyThrough) {
      busySinceNanos = nanoTime.getAsLong();
    }
  }

  EntryTimes applied(long index, long appendedNanos) {
    busyThrough = committedIndex.getAsLong();
    long now = nanoTime.getAsLong();
    long synced = between(appendedNanos, syncs.syncedNanos(index), now);
    return new EntryTimes(appendedNanos, synced, between(synced, busySinceNanos, now), now);
  }

  private static long between(long earliest, long time, long latest) {
    return earliest + Math.max(0, Math.min(time - earliest, latest - earliest));
  }
}
