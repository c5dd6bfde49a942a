package io.silkkv.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lock that this client has taken, and renews until it is released or lost. Locks are neither
 * fair nor reentrant, and belong to no thread.
 *
 * <p>A holder may be paused at any moment and lose the lock meanwhile. So guard writes to SilkKV
 * with {@link KvBatch#ifHeld}, and send the {@link #token} along with writes to other systems.
 */
public final class KvLock extends EphemeralKey {
  private final long token;
  private final AtomicBoolean deleting = new AtomicBoolean();

  KvLock(Renewals renewals, byte[] key, byte[] value, long sentNanos, long token) {
    super(renewals, key, value, sentNanos, token);
    this.token = token;
  }

  /**
   * The fencing token, which is greater than that of every earlier holder. Whatever the lock
   * protects should refuse a token below the highest that it has seen.
   */
  public long token() {
    return token;
  }

  /** A lost lock is deleted too, without waiting: a late renewal may have kept its key alive. */
  @Override
  CompletableFuture<Boolean> delete(boolean held) {
    if (deleting.getAndSet(true) && !held) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> deleted = renewals.deleteLock(key(), value(), () -> false);
    return held ? deleted : CompletableFuture.completedFuture(false);
  }

  @Override
  public String toString() {
    return "lock " + super.toString() + " with token " + token;
  }
}
