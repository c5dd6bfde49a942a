package io.silkkv.ops.device;

/**
 * Tells when a volume answers each request: two token buckets, served in order of arrival, and then
 * the latency. Requests that have passed the buckets do not wait for each other. Not thread-safe.
 */
final class Throttle {
  /** For how long an idle volume saves up its allowance. */
  private static final long BURST_NANOS = 100_000_000;

  // The times at which each bucket will have paid for all requests so far.
  private long requestsPaid;
  private long bytesPaid;

  Throttle(long now) {
    requestsPaid = now;
    bytesPaid = now;
  }

  /** When the answer to a request that arrives now is due. */
  long admit(int bytes, VolumeLimits limits, long now) {
    requestsPaid = paid(requestsPaid, 1, limits.iops(), now);
    bytesPaid = paid(bytesPaid, bytes, limits.bytesPerSecond(), now);
    return now + Math.max(0, Math.max(requestsPaid - now, bytesPaid - now)) + limits.latencyNanos();
  }

  private static long paid(long before, long amount, long perSecond, long now) {
    return perSecond == 0
        ? now
        : now + Math.max(before - now, -BURST_NANOS) + amount * 1_000_000_000 / perSecond;
  }
}
