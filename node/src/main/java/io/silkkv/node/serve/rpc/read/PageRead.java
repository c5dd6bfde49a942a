package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Cursor;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.v1.Entry;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One page of a scan while it is read, in one slice or in several: what it has so far, and the
 * pinned state that the rest comes from. Between slices others may use the thread. For one thread
 * at a time.
 */
final class PageRead implements AutoCloseable {
  /** The longest that a page waits in all. It holds its view and its memory meanwhile. */
  private static final long MAX_WAIT_NANOS = 500_000_000;

  /** It waits for at most one part in this many of the time that its call has left. */
  private static final int WAIT_PART = 4;

  private final ScanRequest request;
  private final Shard shard;
  private final PageLimits limits;
  private final LongSupplier nanoTime;
  private final Runnable release;
  private final Cursor cursor;
  private final LongUnaryOperator millisLeft;
  private final ScanPage.Builder page = ScanPage.newBuilder();
  private long deadlineNanos;

  /** When the cursor last moved. */
  private long steppedNanos;

  /** How much longer it may wait without that counting as its time. */
  private long waitBudgetNanos;

  private long bytes;
  private long keys;
  private boolean started;

  /** Whether a key, live or dead, lies behind the cursor. */
  private boolean advanced;

  /**
   * Where a page and a slice of it end.
   *
   * @param pageBytes keys and values of the page; soft
   * @param pageEntries entries of the page
   * @param pageNanos time from the page's beginning
   * @param sliceBytes keys and values of a slice; soft
   * @param sliceNanos time of a slice
   */
  record PageLimits(
      long pageBytes, int pageEntries, long pageNanos, long sliceBytes, long sliceNanos) {}

  /**
   * @param release gives the view up that the cursor reads; run when this object is closed
   * @param cursor over the request's range within the shard; closed before that
   */
  PageRead(
      ScanRequest request,
      Shard shard,
      PageLimits limits,
      LongSupplier nanoTime,
      Runnable release,
      Cursor cursor,
      LongUnaryOperator millisLeft) {
    this.millisLeft = millisLeft;
    this.request = request;
    this.shard = shard;
    this.limits = limits;
    this.nanoTime = nanoTime;
    this.release = release;
    this.cursor = cursor;
    this.steppedNanos = nanoTime.getAsLong();
    this.deadlineNanos = steppedNanos + limits.pageNanos();
  }

  /**
   * Keeps waits for the disk and for a worker from ending the page early. On a busy volume each
   * page would otherwise have a few entries, and the next would read the same blocks again.
   */
  void waitWithin(long callDeadlineNanos) {
    waitBudgetNanos = Math.min(MAX_WAIT_NANOS, (callDeadlineNanos - steppedNanos) / WAIT_PART);
  }

  /** Makes the page name the sequence of its state. */
  void tellSequence(long sequence) {
    page.setSequence(sequence);
  }

  /** A step that takes longer than a whole slice has waited for the rest of that time. */
  private void excuseWait(long now) {
    long excused = Math.max(0, Math.min(waitBudgetNanos, now - steppedNanos - limits.sliceNanos()));
    waitBudgetNanos -= excused;
    deadlineNanos += excused;
    steppedNanos = now;
  }

  /**
   * Reads a slice; it passes at least one key, live or dead, so that a scan always moves on.
   *
   * @return the page when it has ended; null when others may go first
   */
  @Nullable ScanPage readOn() {
    if (!started) {
      started = true;
      first();
    }
    long endNanos = nanoTime.getAsLong() + limits.sliceNanos();
    long endBytes = bytes + limits.sliceBytes();
    boolean moved = false;
    while (cursor.valid()) {
      if (limitReached()) {
        return page.build();
      }
      long now = nanoTime.getAsLong();
      excuseWait(now);
      if (isFull(now)) {
        return endHere();
      }
      if (moved && (bytes >= endBytes || now - endNanos >= 0)) {
        return null;
      }
      if (cursor.live()) {
        add();
      }
      moved = true;
      advanced = true;
      next();
    }
    return shardEnded();
  }

  /** The page as it is; for when {@link #readOn} has said that more follows. */
  ScanPage endHere() {
    // Backward, the end of the next page is exclusive: it stops before the last key of this one.
    if (request.getReverse()) {
      boolean afterEntry = page.getEntriesCount() > 0 && cursor.live();
      return goOnAt(afterEntry ? lastKey() : KeyOrder.next(ByteStrings.copy(cursor.key())));
    }
    return goOnAt(ByteStrings.copy(cursor.key()));
  }

  /** The heap that the cursor takes once it reads. */
  long cursorFootprint() {
    return Footprint.ofBytes(cursor.blockBytes());
  }

  /** The heap of the entries so far. */
  long footprint() {
    return Footprint.ofBytes(bytes) + (long) page.getEntriesCount() * Footprint.ITEM_BYTES;
  }

  private void first() {
    if (request.getReverse()) {
      cursor.last();
    } else {
      cursor.first();
    }
  }

  private void next() {
    if (request.getReverse()) {
      cursor.prev();
    } else {
      cursor.next();
    }
  }

  private ScanPage shardEnded() {
    if (limitReached()) {
      return page.build();
    }
    if (request.getReverse()) {
      boolean goesOn = KeyOrder.compare(request.getStart(), shard.start()) < 0;
      return goesOn ? goOnAt(shard.start()) : page.build();
    }
    ByteString end = shard.end();
    return end != null && KeyOrder.isBefore(end, request.getEnd()) ? goOnAt(end) : page.build();
  }

  private void add() {
    // Asked for a count too, because it stops the read at an overdue key.
    long left = millisLeft.applyAsLong(cursor.expiresAt());
    keys++;
    if (request.getCount()) {
      page.setCount(keys);
      return;
    }
    // Cursors reuse their bytes; the page outlives the step.
    Entry.Builder entry =
        Entry.newBuilder()
            .setKey(ByteStrings.copy(cursor.key()))
            .setVersion(cursor.version())
            .setMillisLeft(left);
    bytes += cursor.key().length();
    if (!request.getKeysOnly()) {
      entry.setValue(ByteStrings.copy(cursor.value()));
      bytes += cursor.value().length();
    }
    page.addEntries(entry);
  }

  /** The limit is an unsigned number; 0 means none. */
  private boolean limitReached() {
    long limit = request.getLimit();
    return limit != 0 && Long.compareUnsigned(keys, limit) >= 0;
  }

  private boolean isFull(long now) {
    return advanced
        && (bytes >= limits.pageBytes()
            || page.getEntriesCount() >= limits.pageEntries()
            || now - deadlineNanos >= 0);
  }

  private ByteString lastKey() {
    return page.getEntries(page.getEntriesCount() - 1).getKey();
  }

  private ScanPage goOnAt(ByteString resumeKey) {
    return page.setMore(true).setResumeKey(resumeKey).build();
  }

  @Override
  public void close() {
    try {
      cursor.close();
    } finally {
      release.run();
    }
  }
}
