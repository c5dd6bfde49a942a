package io.silkkv.ops.chaos.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;

/**
 * Increments of one counter, each made by one conditional write from n to n + 1. Thread-safe; its
 * size is the number of acknowledged increments.
 */
public final class Counter {
  private final String key;

  /** Which worker was told first that it had made the step to a number. */
  @GuardedBy("this")
  private final Map<Long, Integer> steps = new HashMap<>();

  @GuardedBy("this")
  private long open;

  @GuardedBy("this")
  private String twice = "";

  public Counter(String key) {
    this.key = key;
  }

  public String key() {
    return key;
  }

  /** A worker was told that its increment to a number was made. */
  public synchronized void acknowledged(int worker, long number) {
    Integer before = steps.putIfAbsent(number, worker);
    if (before != null) {
      twice = "workers " + before + " and " + worker + " both made the step to " + number;
    }
  }

  /** The outcome of an increment is unknown. */
  public synchronized void unknown() {
    open++;
  }

  /**
   * What was recorded.
   *
   * @param acknowledged increments that were made
   * @param open increments that may have been made
   * @param twice a step that two workers were told to have made; empty when there is none
   */
  public record Steps(long acknowledged, long open, String twice) {}

  /** What was recorded so far. */
  public synchronized Steps steps() {
    return new Steps(steps.size(), open, twice);
  }
}
