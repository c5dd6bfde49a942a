package io.silkkv.ops.chaos.feed;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.router.Plural;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * A counter that only grows by one, so each value is the result of exactly one increment. Takes a
 * bit per increment. Thread-safe.
 */
final class FeedCounter {
  static final String NAME = "counters";

  private final String key;
  private final Consumer<Finding> findings;

  @GuardedBy("this")
  private final BitSet results = new BitSet();

  /** Increments that were called and not refused. */
  @GuardedBy("this")
  private long possible;

  FeedCounter(String key, Consumer<Finding> findings) {
    this.key = key;
    this.findings = findings;
  }

  String key() {
    return key;
  }

  /** An increment is about to be called; returns {@link #highest}. */
  synchronized long calling() {
    possible++;
    return highest();
  }

  synchronized void refused() {
    possible--;
  }

  /**
   * @param before what {@link #calling} returned
   */
  synchronized void returned(long before, long result) {
    if (result > possible) {
      found("reached " + result + " after only " + Plural.of(possible, "increment"));
    } else if (result <= before) {
      found("was incremented to " + result + " after it had reached " + before);
    } else if (results.get((int) result)) {
      found("was incremented to " + result + " twice");
    } else {
      results.set((int) result);
    }
  }

  /** Its value, read when no increment was under way. */
  synchronized void ended(long value) {
    if (value < highest() || value > possible) {
      found("ends at " + value + ", not at " + highest() + " to " + possible);
    }
  }

  /** The highest result that was acknowledged. */
  synchronized long highest() {
    return Math.max(0, results.length() - 1);
  }

  synchronized long acknowledged() {
    return results.cardinality();
  }

  private void found(String what) {
    findings.accept(Finding.of(NAME, key + " " + what));
  }
}
