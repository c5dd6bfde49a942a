package io.silkkv.ops.chaos.feed;

import io.silkkv.ops.chaos.check.Finding;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What one watcher has seen, over all its connections. A tally shows every gap and every repeat,
 * because its values must come one by one. Takes two bits per lease. Not thread-safe.
 */
final class Sightings {
  static final String NAME = "watches";

  private final String watcher;
  private final Consumer<Finding> findings;
  private final Map<String, Long> tallies = new HashMap<>();
  private final BitSet put = new BitSet();
  private final BitSet expired = new BitSet();

  /** Whether it began before the first write, and not with a scan. */
  private final boolean fromTheStart;

  Sightings(String watcher, boolean fromTheStart, Consumer<Finding> findings) {
    this.watcher = watcher;
    this.fromTheStart = fromTheStart;
    this.findings = findings;
  }

  void tally(String key, long value) {
    Long before = tallies.put(key, value);
    long expected = before != null ? before + 1 : fromTheStart ? 1 : value;
    if (value != expected) {
      found("saw " + key + " become " + value + " where " + expected + " was next");
    }
  }

  void leasePut(String key, int number) {
    if (expired.get(number)) {
      found("saw " + key + " put after it had expired");
    }
    put.set(number);
  }

  void leaseExpired(String key, int number) {
    if (expired.get(number)) {
      found("saw " + key + " expire twice");
    } else if (fromTheStart && !put.get(number)) {
      found("saw " + key + " expire, but not its put");
    }
    expired.set(number);
  }

  /** It has caught up with a time when a tally had reached a value. */
  void expectTally(String key, long value) {
    long seen = tallies.getOrDefault(key, 0L);
    if (seen < value) {
      found("has caught up, and saw " + key + " only up to " + seen + " of " + value);
    }
  }

  /** It has caught up with a time when a lease had been put. */
  void expectPut(String key, int number) {
    if (fromTheStart && !put.get(number)) {
      found("has caught up, and never saw " + key);
    }
  }

  /** Whether the expiry of a lease is still to be seen. */
  boolean awaitsExpiry(int number) {
    return put.get(number) && !expired.get(number);
  }

  void found(String what) {
    findings.accept(Finding.of(NAME, watcher + " " + what));
  }
}
