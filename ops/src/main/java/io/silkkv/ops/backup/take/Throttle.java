package io.silkkv.ops.backup.take;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Keeps all threads of a copy below one rate. Idle time earns no burst. Thread-safe. */
final class Throttle {
  private final long bytesPerSecond;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private long freeAt;

  Throttle(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
    this.freeAt = nanoTime.getAsLong();
  }

  /** Returns the nanoseconds to wait before so many bytes may move. */
  synchronized long reserve(int bytes) {
    long now = nanoTime.getAsLong();
    long wait = Math.max(0, freeAt - now);
    freeAt = now + wait + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    return wait;
  }
}
