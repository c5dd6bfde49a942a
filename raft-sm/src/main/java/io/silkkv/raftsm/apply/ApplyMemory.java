package io.silkkv.raftsm.apply;

import io.silkkv.raftsm.transaction.IntentMemory;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The heap that applying may take on a node, beyond the entries themselves: an eighth for intents,
 * and an eighth for the values that touches write again. Thread-safe.
 */
public final class ApplyMemory {
  private static final int HEAP_PARTS = 8;

  /** What one entry may touch in a shard, and a copy of that for watchers. */
  private static final long PERMIT_BYTES = 4 * UpdateResolver.TOUCHED_BYTES;

  private final IntentMemory intents;
  private final Semaphore permits;

  public ApplyMemory(long heapBytes) {
    long part = heapBytes / HEAP_PARTS;
    this.intents = new IntentMemory(part);
    this.permits =
        new Semaphore((int) Math.min(Integer.MAX_VALUE, Math.max(1, part / PERMIT_BYTES)), true);
  }

  /** For the heap of this process. */
  public static ApplyMemory ofThisProcess() {
    return new ApplyMemory(Runtime.getRuntime().maxMemory());
  }

  public IntentMemory intents() {
    return intents;
  }

  /**
   * Applies an entry that {@linkplain CommandApplier#touchesValues touches values}, once few enough
   * other groups do. The caller must not hold the mutex of its store: the others may be waiting for
   * the memory that a flush of that store frees.
   */
  public <T extends @Nullable Object> T withPermit(Supplier<T> apply) {
    permits.acquireUninterruptibly();
    try {
      return apply.get();
    } finally {
      permits.release();
    }
  }
}
