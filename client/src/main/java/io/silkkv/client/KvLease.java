package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Keys that live as long as this process renews them, such as the addresses of a service. Each has
 * its own TTL, so they do not expire at one instant, and the loss of one leaves the others.
 *
 * <p>A key belongs to whoever put it last, also if the value is the same: an earlier lease neither
 * renews nor deletes it. To exclude others, take a {@link KvLock}. Thread-safe.
 */
public final class KvLease implements AutoCloseable {
  private static final int MAX_KEYS = 1000;

  /** Of a key with its value. */
  private static final int MAX_BYTES = 1024;

  private final Renewals renewals;
  private final Duration ttl;
  private final long deadlineNanos;

  @GuardedBy("this")
  private int putsUnderWay;

  @GuardedBy("this")
  private boolean closed;

  KvLease(ClientCore core, Duration ttl, long deadlineNanos) {
    this.deadlineNanos = deadlineNanos;
    this.ttl = Renewals.checked(ttl);
    this.renewals = Renewals.ofLease(core, ttl, deadlineNanos);
  }

  /**
   * Sets a key, whatever it held, and renews it from now on. If the lease has that key already, the
   * earlier {@link EphemeralKey} ends. A lease has up to 1,000 keys, of 1 KiB each with the value.
   */
  public EphemeralKey put(byte[] key, byte[] value) {
    if (key.length + value.length > MAX_BYTES) {
      throw new KvException.InvalidRequest(
          ErrorReason.VALUE_TOO_LARGE,
          "an ephemeral key and its value have "
              + (key.length + value.length)
              + " bytes, the limit is "
              + MAX_BYTES
              + " bytes: keep the rest in an ordinary key",
          "value",
          false);
    }
    reserveKey(key);
    try {
      long sent = renewals.core().now();
      long version =
          renewals
              .core()
              .call(renewals.urgent(Requests.put(key, value, ttl, sent + deadlineNanos)));
      return keep(new EphemeralKey(renewals, key.clone(), value.clone(), sent, version));
    } finally {
      synchronized (this) {
        putsUnderWay--;
      }
    }
  }

  /** Sets a key and renews it, both as UTF-8. */
  public EphemeralKey put(String key, String value) {
    return put(key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
  }

  /** See {@link #put(byte[], byte[])}. */
  public EphemeralKey put(Key key, byte[] value) {
    return put(key.bytes(), value);
  }

  /** See {@link #put(byte[], byte[])}. The value is UTF-8. */
  public EphemeralKey put(Key key, String value) {
    return put(key.bytes(), value.getBytes(StandardCharsets.UTF_8));
  }

  private synchronized void reserveKey(byte[] key) {
    checkOpen();
    renewals.keys().stream()
        .filter(old -> Arrays.equals(old.key(), key))
        .forEach(EphemeralKey::forget);
    if (renewals.keys().size() + putsUnderWay >= MAX_KEYS) {
      throw new KvException.InvalidRequest(
          ErrorReason.BATCH_TOO_LARGE,
          "a lease has at most " + MAX_KEYS + " keys: take a second one",
          "key",
          false);
    }
    putsUnderWay++;
  }

  private synchronized EphemeralKey keep(EphemeralKey key) {
    if (closed) {
      var _ = key.releaseInternally();
    }
    checkOpen();
    renewals.add(key);
    return key;
  }

  @GuardedBy("this")
  private void checkOpen() {
    if (closed) {
      throw new KvException.Closed("the lease is closed");
    }
  }

  /**
   * Deletes its keys and waits for that, at most until the deadline. Those that it cannot delete
   * expire. Never throws. Idempotent.
   */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    try {
      CompletableFuture.allOf(
              renewals.keys().stream()
                  .map(EphemeralKey::releaseInternally)
                  .toArray(CompletableFuture<?>[]::new))
          .get();
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException failure) {
      // The keys expire.
    }
  }
}
