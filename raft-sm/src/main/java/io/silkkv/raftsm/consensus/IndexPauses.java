package io.silkkv.raftsm.consensus;

/**
 * The pauses of one log index: milliseconds in which it was behind and did not move. Not
 * thread-safe.
 */
final class IndexPauses {
  private final long longestRemembered;
  private long index;
  private boolean wasBehind;
  private long current;
  private long longest;
  private long longestBefore;

  IndexPauses(long longestRemembered) {
    this.longestRemembered = longestRemembered;
  }

  void observe(long now, boolean behind, long elapsed) {
    if (now != index && current <= longestRemembered) {
      longest = Math.max(longest, current);
    }
    current = now == index && behind && wasBehind ? current + elapsed : 0;
    index = now;
    wasBehind = behind;
  }

  /** Ends the current pause without remembering it. */
  void interrupt() {
    observe(index, false, 0);
  }

  long index() {
    return index;
  }

  long current() {
    return current;
  }

  /** The longest that has lately ended. */
  long recent() {
    return Math.max(longest, longestBefore);
  }

  void age() {
    longestBefore = longest;
    longest = 0;
  }
}
