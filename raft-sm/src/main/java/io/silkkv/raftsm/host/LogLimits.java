package io.silkkv.raftsm.host;

import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.runtime.FairShare;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Limits the length of the unflushed logs of a node's groups. Ratis keeps an index of all entries
 * on the heap, so the groups share a number of entries by need. Thread-safe.
 */
public final class LogLimits {
  private static final int HEAP_BYTES_PER_ENTRY = 160;
  private static final int PART_OF_HEAP = 8;

  private final FairShare entries;
  private final LongSupplier space;

  /**
   * @param space free bytes of the logs' volume above its reserve; must not wait
   */
  public LogLimits(long heapBytes, LongSupplier space) {
    this.entries = new FairShare(heapBytes / PART_OF_HEAP / HEAP_BYTES_PER_ENTRY);
    this.space = space;
  }

  /** Takes note of the unflushed entries of each group. */
  public void update(LongStream unflushedEntries) {
    entries.update(unflushedEntries);
  }

  /** After so many entries a group flushes. */
  long entries() {
    return entries.getAsLong();
  }

  /** Whether a group may keep its log for longer than that, to spare somebody a copy. */
  boolean allowHolding(GroupState state) {
    return space.getAsLong() > 0 && state.unflushedEntries() < 2 * entries();
  }
}
