package io.silkkv.ops.chaos.feed;

import io.silkkv.ops.chaos.check.Finding;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * A key that was put once, with a TTL. Times are nanoseconds of the recorder's monotonic clock. One
 * thread makes all its calls, and watchers only ask {@link #expiredAt}.
 */
final class ExpiringKey {
  static final String NAME = "expiry";

  /** The log's clock stands while no replica runs, and faults may follow each other. */
  private static final Duration LATEST = Duration.ofMinutes(2);

  private final String key;
  private final Duration ttl;
  private final Consumer<Finding> findings;

  /** Also read by watchers. */
  private volatile long notBefore;

  private long due;
  private boolean gone;

  /** After a put that was acknowledged. */
  ExpiringKey(String key, Duration ttl, long called, long ended, Consumer<Finding> findings) {
    this.key = key;
    this.ttl = ttl;
    this.findings = findings;
    this.notBefore = called + ttl.toNanos();
    this.due = ended + ttl.toNanos();
  }

  String key() {
    return key;
  }

  Duration ttl() {
    return ttl;
  }

  boolean isGone() {
    return gone;
  }

  /** A linearizable read had an answer. */
  void read(long called, long ended, boolean present) {
    if (!present) {
      gone = true;
      expiredAt(ended);
    } else if (gone) {
      findings.accept(Finding.of(NAME, key + " is back after it had expired"));
    } else if (called - due > LATEST.toNanos()) {
      found("is still there %.3f s after its time", called - due);
    }
  }

  /** A touch with the same TTL had an answer. */
  void touched(long called, long ended, boolean present) {
    read(called, ended, present);
    if (present) {
      notBefore = called + ttl.toNanos();
      mayBeTouched(ended);
    }
  }

  void mayBeTouched(long ended) {
    due = ended + ttl.toNanos();
  }

  /** Somebody knows by now that it has expired. */
  void expiredAt(long now) {
    long early = notBefore - now;
    if (early > 0) {
      found("was gone %.3f s before its time", early);
    }
  }

  private void found(String format, long nanos) {
    findings.accept(Finding.of(NAME, key + " " + String.format(Locale.ROOT, format, nanos / 1e9)));
  }
}
