package io.silkkv.raftsm.ratis.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.log.KeptLog;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Limits the log that a node keeps for lagging members, to the bytes of {@link KeptLog}, half of
 * the disk space that would be free without them, and an eighth of the heap. When they need more,
 * the largest yields. Thread-safe; the lock is a leaf.
 */
public final class LogBudget {
  /** Ratis indexes every entry on the heap, also those of segments that it does not cache. */
  static final int HEAP_BYTES_PER_ENTRY = 256;

  static final int PART_OF_HEAP = 8;

  /** A claim that is not repeated ends: its group has left the node. */
  private static final long CLAIM_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final long preservedEntries;
  private final KeptLog kept;
  private final long maxEntries;
  private final LongSupplier space;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final Map<Path, Claim> claims = new HashMap<>();

  private record Claim(long bytes, long entries, long madeAt) {}

  /**
   * @param preservedEntries newest entries of each log, which stay outside the budget
   * @param space free bytes of the disk above its reserve; must not wait
   */
  public LogBudget(
      long preservedEntries,
      KeptLog kept,
      long heapBytes,
      LongSupplier space,
      LongSupplier nanoTime) {
    this.preservedEntries = preservedEntries;
    this.kept = kept;
    this.maxEntries = heapBytes / PART_OF_HEAP / HEAP_BYTES_PER_ENTRY;
    this.space = space;
    this.nanoTime = nanoTime;
  }

  long preservedEntries() {
    return preservedEntries;
  }

  long now() {
    return nanoTime.getAsLong();
  }

  /** Whether log is still kept for a member that last made progress at that time. */
  boolean waitsSince(long nanos) {
    return now() - nanos < TimeUnit.NANOSECONDS.convert(kept.time());
  }

  /** Whether a log may keep so much. Replaces its earlier claim. */
  boolean claim(Path log, long bytes, long entries) {
    long maxBytes = Math.min(kept.bytes(), space.getAsLong());
    Claim claim = new Claim(bytes, entries, now());
    synchronized (this) {
      claims.values().removeIf(other -> claim.madeAt() - other.madeAt() > CLAIM_NANOS);
      claims.put(log, claim);
      if (sumUpTo(bytes, Claim::bytes) <= maxBytes
          && sumUpTo(entries, Claim::entries) <= maxEntries) {
        return true;
      }
      claims.remove(log);
      return false;
    }
  }

  synchronized void release(Path log) {
    claims.remove(log);
  }

  /** Larger claims do not count: they are refused first, when they are repeated. */
  @GuardedBy("this")
  private long sumUpTo(long largest, ToLongFunction<Claim> size) {
    return claims.values().stream().mapToLong(size).filter(each -> each <= largest).sum();
  }
}
