package io.silkkv.raftsm.host;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Tells entries that were in the log when this process started from those that were written since.
 * Thread-safe: entries are appended and applied by different threads.
 */
public final class ReplayedLog {
  private static final long UNKNOWN = Long.MIN_VALUE;

  /** The end of the log before anything was added to it. */
  private volatile long endAtStart = UNKNOWN;

  private final AtomicLong replayedEntries = new AtomicLong();
  private final AtomicLong loggedBytes = new AtomicLong();
  private final LongAdder loggedOnNode;

  /**
   * @param loggedOnNode counts {@link #loggedBytes} of all logs, also of those that go
   */
  ReplayedLog(LongAdder loggedOnNode) {
    this.loggedOnNode = loggedOnNode;
  }

  /**
   * Called before each append and each application; the first call counts.
   *
   * @param lastIndex the last entry of the log as of now
   */
  public void begin(LongSupplier lastIndex) {
    if (endAtStart == UNKNOWN) {
      endAtStart = lastIndex.getAsLong();
    }
  }

  boolean isReplayed(long index) {
    return index <= endAtStart;
  }

  /** An entry was applied. */
  public void applied(long index, int bytes) {
    if (isReplayed(index)) {
      replayedEntries.incrementAndGet();
    } else {
      loggedBytes.addAndGet(bytes);
      loggedOnNode.add(bytes);
    }
  }

  /** Entries that were applied again. */
  public long replayedEntries() {
    return replayedEntries.get();
  }

  /** Bytes of entries that were written to the log here since the start, and applied. */
  public long loggedBytes() {
    return loggedBytes.get();
  }
}
