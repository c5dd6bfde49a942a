package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A key that the client keeps alive, and that expires soon after the client has died. It is held
 * until it is released or lost, and never again after that. Thread-safe.
 */
public sealed class EphemeralKey implements AutoCloseable permits KvLock {
  final Renewals renewals;
  private final byte[] key;
  private final byte[] value;
  private final CompletableFuture<String> lost = new CompletableFuture<>();

  /** When the last write that gave the key its TTL was sent. */
  @GuardedBy("this")
  private long renewedNanos;

  @GuardedBy("this")
  private boolean ended;

  /** What that write gave the key. */
  @GuardedBy("this")
  private long version;

  /** Completes when the last renewal that was begun has ended. */
  volatile CompletableFuture<?> renewal = CompletableFuture.completedFuture(true);

  EphemeralKey(Renewals renewals, byte[] key, byte[] value, long sentNanos, long version) {
    this.renewals = renewals;
    this.key = key;
    this.value = value;
    this.renewedNanos = sentNanos;
    this.version = version;
  }

  /** The key. */
  public final byte[] key() {
    return key.clone();
  }

  /** The value that the key has while it is held. That of a lock is unique to its holder. */
  public final byte[] value() {
    return value.clone();
  }

  /**
   * Whether the key cannot have expired yet, by this process's clock. That somebody deleted or
   * overwrote it shows only at the next renewal. The answer may be old by the time it is used.
   */
  public final synchronized boolean isHeld() {
    return !ended && renewals.nanosLeft(renewedNanos) > 0;
  }

  /**
   * Completes with the reason, where the client runs callbacks, when the key is lost: it was not
   * renewed in time, somebody changed it, or the client was closed. A release cancels it.
   */
  public final CompletableFuture<String> lost() {
    return lost;
  }

  /**
   * Stops renewing the key and deletes it, after this client's earlier writes that test it. If that
   * fails, the key expires; for a lock, the client also keeps trying to delete it.
   *
   * @return false when the key had been lost or released before
   */
  public final CompletableFuture<Boolean> release() {
    return new Release().start();
  }

  /** Releases the key and waits for that, at most until the deadline. Never throws. Idempotent. */
  @Override
  public final void close() {
    try {
      var _ = new Release().await();
    } catch (KvException failure) {
      // The key expires.
    }
  }

  private final class Release extends CompoundCall<Boolean> {
    Release() {
      super(renewals.core(), "release");
    }

    @Override
    void begin() {
      var _ =
          releaseInternally()
              .whenComplete((deleted, failure) -> {
                if (failure == null) {
                  outcome.complete(deleted);
                } else {
                  outcome.completeExceptionally(
                      failure instanceof CompletionException ? failure.getCause() : failure);
                }
              });
    }
  }

  /** {@link #release} for the client itself: the future completes on the I/O thread. */
  final CompletableFuture<Boolean> releaseInternally() {
    boolean held = isHeld();
    return delete(forget() && held);
  }

  /**
   * @param held whether the key was held until now
   */
  CompletableFuture<Boolean> delete(boolean held) {
    return held ? renewals.delete(this) : CompletableFuture.completedFuture(false);
  }

  /** Ends without a loss and without a delete; false when it had ended. */
  final boolean forget() {
    return end(() -> lost.cancel(false));
  }

  final void lose(String why) {
    var _ = end(() -> lost.complete(why));
  }

  private boolean end(Runnable notice) {
    boolean first;
    synchronized (this) {
      first = !ended;
      ended = true;
    }
    renewals.remove(this);
    if (first) {
      renewals.core().callbacks().execute(notice);
    }
    return first;
  }

  /** An answer that comes too late revives nothing: somebody may have seen the loss. */
  final synchronized void renewed(long sentNanos, long newVersion) {
    version = newVersion;
    if (isHeld()) {
      renewedNanos = sentNanos;
    }
  }

  final synchronized long version() {
    return version;
  }

  final synchronized long renewedNanos() {
    return renewedNanos;
  }

  /** Adds the condition that the key is still this one. Its version changes with each renewal. */
  final KvBatch guard(KvBatch batch) {
    return batch.ifValue(key, value);
  }

  @Override
  public String toString() {
    return KeyText.show(ByteString.copyFrom(key));
  }
}
