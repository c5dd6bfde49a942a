package io.silkkv.node.serve.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Plural;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RoleLimits;
import org.jspecify.annotations.Nullable;

/**
 * The rate limit of one role at this node: a token bucket for calls and one for bytes, each of
 * which holds a second's worth. A call passes while neither is empty. Its bytes may leave a debt,
 * because those of a reply are known only afterwards.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
final class RoleRateLimiter {
  /** Enough for 5,000 locks of the default TTL. */
  private static final long MIN_RENEWALS_PER_SECOND = 1000;

  private static final long MIN_RENEWAL_BYTES_PER_SECOND = 1 << 20;

  private final String role;
  private final RoleLimits limits;

  /** Null in a limiter that is itself for renewals. */
  private final @Nullable RoleRateLimiter renewals;

  @GuardedBy("this")
  private double calls;

  @GuardedBy("this")
  private double bytes;

  /** On the monotonic clock, whose origin is arbitrary; the lowest value before the first call. */
  @GuardedBy("this")
  private long filledMillis = Long.MIN_VALUE;

  RoleRateLimiter(String role, RoleLimits limits) {
    this(role, limits, new RoleRateLimiter(role, renewalLimits(limits), null));
  }

  private RoleRateLimiter(String role, RoleLimits limits, @Nullable RoleRateLimiter renewals) {
    this.renewals = renewals;
    this.role = role;
    this.limits = limits;
    this.calls = (double) limits.getCallsPerSecond();
    this.bytes = (double) limits.getBytesPerSecond();
  }

  private static RoleLimits renewalLimits(RoleLimits limits) {
    return RoleLimits.newBuilder()
        .setCallsPerSecond(atLeast(MIN_RENEWALS_PER_SECOND, limits.getCallsPerSecond()))
        .setBytesPerSecond(atLeast(MIN_RENEWAL_BYTES_PER_SECOND, limits.getBytesPerSecond()))
        .build();
  }

  /** A rate of 0 is no limit. */
  private static long atLeast(long least, long rate) {
    return rate == 0 ? 0 : Math.max(least, rate);
  }

  /** Renewals have buckets of their own, so that the role's other calls cannot cost it a lock. */
  RoleRateLimiter forRenewals() {
    return renewals == null ? this : renewals;
  }

  String role() {
    return role;
  }

  RoleLimits limits() {
    return limits;
  }

  /** Why no call may pass now, and when one will; null when it may. */
  synchronized @Nullable ErrorDetail refusal(long nowMillis) {
    fill(nowMillis);
    int forCalls = millisUntilOne(calls, limits.getCallsPerSecond());
    int forBytes = millisUntilOne(bytes, limits.getBytesPerSecond());
    if (forCalls == 0 && forBytes == 0) {
      return null;
    }
    String limit =
        forCalls > forBytes
            ? Plural.of(limits.getCallsPerSecond(), "call")
            : Plural.of(limits.getBytesPerSecond(), "byte");
    return KvErrors.retryLater(
        Reason.RATE_LIMITED,
        Math.max(forCalls, forBytes),
        (renewals == null ? "the renewal of locks by role " : "role ")
            + role
            + " is limited to "
            + limit
            + " per second and node; send less, or see 'silkkv role limit'");
  }

  synchronized void spend(int spentCalls, long spentBytes) {
    calls -= spentCalls;
    bytes -= (double) spentBytes;
  }

  @GuardedBy("this")
  private void fill(long nowMillis) {
    double seconds = Math.max(0, (double) nowMillis - (double) filledMillis) / 1000;
    // Threads read the clock before they get the lock, so their times come slightly out of order.
    filledMillis = Math.max(filledMillis, nowMillis);
    calls = filled(calls, limits.getCallsPerSecond(), seconds);
    bytes = filled(bytes, limits.getBytesPerSecond(), seconds);
  }

  private static double filled(double level, long rate, double seconds) {
    return Math.min((double) rate, level + rate * seconds);
  }

  private static int millisUntilOne(double level, long rate) {
    return rate == 0 || level >= 1 ? 0 : (int) Math.ceil((1 - level) * 1000 / rate);
  }
}
