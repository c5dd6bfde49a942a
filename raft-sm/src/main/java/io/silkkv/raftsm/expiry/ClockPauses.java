package io.silkkv.raftsm.expiry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delays the timestamps that a leader logs of its own accord, so that a view finds a moment in
 * which no key of the shard expires. A timestamp waits only for pauses that are older than it, so
 * views cannot keep keys from expiring. No result relies on a pause.
 *
 * <p>Thread-safe. The monitor is a leaf.
 */
public final class ClockPauses {
  /** When each pause began, by its id. */
  @GuardedBy("this")
  private final Map<Long, Long> began = new HashMap<>();

  /** Of all timestamps that wait. */
  @GuardedBy("this")
  private @Nullable Waiter next;

  private record Waiter(long wantedNanos, CompletableFuture<Void> allowed) {}

  /** The caller must {@link #resume} soon. */
  public synchronized void pause(long id, long beganNanos) {
    began.put(id, beganNanos);
  }

  /** May propose timestamps; never waits. */
  public void resume(long id) {
    Waiter due;
    synchronized (this) {
      began.remove(id);
      due = next;
      if (due == null || began.values().stream().anyMatch(nanos -> nanos - due.wantedNanos <= 0)) {
        return;
      }
      next = null;
    }
    due.allowed.complete(null);
  }

  /** Completes when a timestamp that is wanted now may be made. */
  public synchronized CompletableFuture<Void> whenUnpaused(long nowNanos) {
    if (next == null && !began.isEmpty()) {
      next = new Waiter(nowNanos, new CompletableFuture<>());
    }
    return next == null ? CompletableFuture.allOf() : next.allowed;
  }
}
