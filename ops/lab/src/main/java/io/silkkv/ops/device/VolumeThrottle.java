package io.silkkv.ops.device;

/**
 * Tells when a volume answers each request: two token buckets, served in order of arrival, and then
 * the latency. Requests that have passed the buckets do not wait for each other. Not thread-safe.
 */
final class VolumeThrottle {
  /** For how long an idle volume saves up its allowance. */
  private static final long BURST_NANOS = 100_000_000;

  private final VolumeLink link;

  /** The time at which the bucket of the IOPS will have paid for all requests so far. */
  private long requestsPaid;

  VolumeThrottle(VolumeLink link, long now) {
    this.link = link;
    requestsPaid = now;
  }

  /** When the answer to a request that arrives now is due. */
  long admit(int bytes, long now) {
    VolumeLimits limits = link.limits();
    requestsPaid = paid(requestsPaid, 1, limits.iops(), now);
    return now + Math.max(requestsPaid - now, link.waitNanos(bytes, now)) + limits.latencyNanos();
  }

  /** When a bucket will have paid for an amount, if it was to pay for the earlier ones before. */
  static long paid(long before, long amount, long perSecond, long now) {
    return perSecond == 0
        ? now
        : now + Math.max(before - now, -BURST_NANOS) + amount * 1_000_000_000 / perSecond;
  }
}
