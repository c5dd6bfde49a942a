package io.silkkv.raftsm.ratis.transport;

import java.util.function.LongConsumer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Ends the files of a log early while its entries are small. Ratis holds two files of each group on
 * the heap and sizes them by their bytes on disk, but a small entry takes several times those. For
 * one thread.
 */
public final class SegmentSize {
  /** Smaller entries count as this large. */
  private static final int MIN_ENTRY_BYTES = 512;

  /** What Ratis stores around an entry, about. */
  private static final int FRAME_BYTES = 48;

  /** The mean size is taken over so many entries. */
  private static final int SAMPLE = 256;

  private final LongConsumer resize;
  private final long maxBytes;
  private long index = -1;
  private long bytes;

  public SegmentSize(RaftLog log) {
    this(
        (Long) RatisMember.SEGMENT_BYTES.get(log),
        size -> RatisMember.SEGMENT_BYTES.set(log, size));
  }

  SegmentSize(long maxBytes, LongConsumer resize) {
    this.resize = resize;
    this.maxBytes = maxBytes;
  }

  /** Takes note of how far the log is applied, and of the bytes of its entries so far. */
  public void follow(long appliedIndex, long appliedBytes) {
    long entries = appliedIndex - index;
    if (entries < SAMPLE) {
      return;
    }
    // Without bytes, the index has moved by a start or a checkpoint.
    if (index >= 0 && appliedBytes > bytes) {
      long mean = (appliedBytes - bytes) / entries + FRAME_BYTES;
      resize.accept(Math.min(maxBytes, maxBytes * mean / MIN_ENTRY_BYTES));
    }
    index = appliedIndex;
    bytes = appliedBytes;
  }
}
