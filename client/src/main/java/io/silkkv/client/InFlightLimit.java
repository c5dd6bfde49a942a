package io.silkkv.client;

import io.silkkv.router.Limits;
import io.silkkv.router.Plural;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Bounds the calls in flight and their bytes. Large calls queue in the client, so a burst of them
 * could take all bytes for seconds; an eighth is left to the small ones. Thread-safe. Whoever
 * acquired must release the same number of bytes once.
 */
final class InFlightLimit {
  private static final int PART_FOR_SMALL = 8;

  private final int maxCalls;
  private final int maxBytes;
  private final Semaphore largeBytes;
  private final Semaphore calls;
  private final Semaphore bytes;

  /** In the order in which they are acquired: a large call that waits takes nothing from others. */
  private final List<Semaphore> parts;

  InFlightLimit(int maxCalls, int maxBytes) {
    this.maxCalls = maxCalls;
    this.maxBytes = maxBytes;
    this.largeBytes = new Semaphore(maxBytes - maxBytes / PART_FOR_SMALL);
    this.calls = new Semaphore(maxCalls);
    this.bytes = new Semaphore(maxBytes);
    this.parts = List.of(largeBytes, calls, bytes);
  }

  boolean tryAcquire(int size) {
    for (int part = firstPart(size); part < parts.size(); part++) {
      if (!parts.get(part).tryAcquire(permits(part, size))) {
        release(part, size);
        return false;
      }
    }
    return true;
  }

  /**
   * Waits until the call fits the limits; false after a timeout.
   *
   * @param remainingNanos how long it may still wait, asked before each wait
   */
  boolean acquire(int size, LongSupplier remainingNanos) throws InterruptedException {
    int acquired = firstPart(size);
    try {
      while (acquired < parts.size() && waitFor(acquired, size, remainingNanos.getAsLong())) {
        acquired++;
      }
      return acquired == parts.size();
    } finally {
      if (acquired < parts.size()) {
        release(acquired, size);
      }
    }
  }

  private boolean waitFor(int part, int size, long nanos) throws InterruptedException {
    return parts.get(part).tryAcquire(permits(part, size), nanos, TimeUnit.NANOSECONDS);
  }

  void release(int size) {
    release(parts.size(), size);
  }

  int callsInFlight() {
    return maxCalls - calls.availablePermits();
  }

  /** Gives back the first ones of the parts. */
  private void release(int acquired, int size) {
    for (int part = firstPart(size); part < acquired; part++) {
      parts.get(part).release(permits(part, size));
    }
  }

  /** Small calls leave {@link #largeBytes} alone: two threads would contend for it at each call. */
  private static int firstPart(int size) {
    return size >= Limits.ALONE_BYTES ? 0 : 1;
  }

  @SuppressWarnings("ReferenceEquality")
  private int permits(int part, int size) {
    return parts.get(part) == calls ? 1 : size;
  }

  @Override
  public String toString() {
    return callsInFlight()
        + " of "
        + Plural.of(maxCalls, "call")
        + " and "
        + (maxBytes - bytes.availablePermits())
        + " of "
        + maxBytes
        + " bytes are in flight";
  }
}
