package io.silkkv.client;

/**
 * A lock that this client has taken, and renews until it is released or lost. Locks are neither
 * fair nor reentrant, and belong to no thread.
 *
 * <p>A holder may be paused at any moment and lose the lock meanwhile. So guard writes to SilkKV
 * with {@link KvBatch#ifHeld}, and send the {@link #token} along with writes to other systems.
 */
public final class KvLock extends EphemeralKey {
  private final long token;

  KvLock(Renewals renewals, byte[] key, byte[] value, long sentNanos, long token) {
    super(renewals, key, value, sentNanos);
    this.token = token;
  }

  /**
   * The fencing token, which is greater than that of every earlier holder. Whatever the lock
   * protects should refuse a token below the highest that it has seen.
   */
  public long token() {
    return token;
  }

  @Override
  public String toString() {
    return "lock " + super.toString() + " with token " + token;
  }
}
