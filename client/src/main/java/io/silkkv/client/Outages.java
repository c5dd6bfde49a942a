package io.silkkv.client;

import io.silkkv.router.pace.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which kinds of calls ({@link Need}) one connection fails to serve, and decides when a new
 * connection is worth a try. A client cannot tell a node that is cut off from a group that is down
 * for all nodes. So each try that does not help makes that outage wait longer for the next, and
 * leaves other outages quick.
 *
 * <p>Time comes with each call, in nanoseconds. Confined to the I/O thread.
 */
final class Outages {
  /** Short at first: until its checks fail, a balancer may choose the same node again. */
  private static final Backoff PAUSES = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(8));

  /** How long a failure keeps calls away. Only a call can show that the node serves again. */
  private static final long AVOID_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Long, so that rare calls with short deadlines add up to an outage too. */
  private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** Bounded by the groups. */
  private final Map<Need, Outage> outages = new HashMap<>();

  private boolean hasRetired;
  private long retiredNanos;

  private static final class Outage {
    final long failoverNanos;
    long sinceNanos;
    long failedNanos;
    int connectionsLeft;

    Outage(long failoverNanos, long sinceNanos) {
      this.failoverNanos = failoverNanos;
      this.sinceNanos = sinceNanos;
    }

    boolean isLong() {
      return failedNanos - sinceNanos >= failoverNanos;
    }

    boolean isForgotten(long now) {
      return now - failedNanos > MEMORY_NANOS;
    }
  }

  void served(Need need) {
    if (!outages.isEmpty()) {
      outages.remove(need);
    }
  }

  /**
   * Notes a failure, and tells whether a new connection is worth a try now.
   *
   * @param waitedNanos for how long the call shows that the need has gone unserved
   */
  boolean failed(Need need, long waitedNanos, long now) {
    long since = now - waitedNanos;
    Outage outage = outages.get(need);
    if (outage == null || outage.isForgotten(now)) {
      outages.values().removeIf(old -> old.isForgotten(now));
      outage = new Outage(need.failoverNanos(), since);
      outages.put(need, outage);
    } else if (since - outage.sinceNanos < 0) {
      outage.sinceNanos = since;
    }
    outage.failedNanos = now;
    long pause = PAUSES.after(Math.max(1, outage.connectionsLeft)).toNanos();
    return outage.isLong() && (!hasRetired || now - retiredNanos >= pause);
  }

  /** The stream is retired, and gets a new connection. */
  void retired(long now) {
    hasRetired = true;
    retiredNanos = now;
    outages.values().forEach(outage -> outage.connectionsLeft++);
  }

  /** Whether a call with this need is better off at another address. */
  boolean avoids(Need need, long now) {
    Outage outage = outages.isEmpty() ? null : outages.get(need);
    return outage != null && outage.isLong() && now - outage.failedNanos < AVOID_NANOS;
  }
}
