package io.silkkv.node.observe.health;

import io.silkkv.v1.PeakDelay;
import java.util.Arrays;

/**
 * The last 15 seconds of one delay, in milliseconds. A node is judged by the part that its own load
 * does not explain, and reports all of it to others. Both choices favour the verdict "healthy". Not
 * thread-safe.
 */
final class DelayWindow {
  private static final int RECENT = 5;
  private static final int LASTING = 30;

  /** A fault that strikes all nodes shows in the neighbours' reports this many samples later. */
  private static final int REPORT_LAG = 3;

  /** The reads that it has held up may end this many samples apart. */
  private static final int READ_LAG = 8;

  /** Ways to be slow. Each needs several samples, so that one hiccup is none of them. */
  enum Pattern {
    STEADY(RECENT, 4, 1),
    /** For round trips: a busy peer delays many of them, but a slow link delays all. */
    UNBROKEN(RECENT, RECENT, 1),
    /** For reads: it outlasts the time until an idle neighbour has probed and reported its own. */
    PERSISTENT(8, 8, 1),
    BURSTS(LASTING, 5, 4),
    LONG_BURSTS(LASTING, 3, 8),
    /** For reads, which a fault of all nodes may hold up for seconds longer at one of them. */
    READ_BURSTS(LASTING, 5, 4),
    /** For disk probes, each of which shows in several samples. */
    FREQUENT(LASTING, 12, 4);

    final int window;
    private final int needed;

    /** The least delay that counts, as a multiple of the configured one. */
    final int floors;

    Pattern(int window, int needed, int floors) {
      this.window = window;
      this.needed = needed;
      this.floors = floors;
    }

    boolean isBursty() {
      return this == BURSTS || this == LONG_BURSTS || this == READ_BURSTS;
    }

    int of(PeakDelay peak) {
      return window == LASTING ? peak.getLastingMillis() : peak.getRecentMillis();
    }
  }

  // The newest sample is first.
  private final int[] measured = new int[LASTING];
  private final int[] unexplained = new int[LASTING];
  private final int[] sorted = new int[LASTING];

  void add(int millis, int explainedMillis) {
    push(measured, millis);
    push(unexplained, Math.max(0, millis - explainedMillis));
  }

  /** The samples so far no longer count against this node. */
  void explainAll() {
    Arrays.fill(unexplained, 0);
  }

  private static void push(int[] samples, int value) {
    System.arraycopy(samples, 0, samples, 1, samples.length - 1);
    samples[0] = value;
  }

  /** The unexplained delay that as many samples reach as the pattern needs. */
  int level(Pattern pattern) {
    int oldest = pattern.window - (pattern == Pattern.READ_BURSTS ? READ_LAG : 0);
    // The other patterns need more samples than the reports lag behind.
    return highest(unexplained, pattern.isBursty() ? REPORT_LAG : 0, oldest, pattern.needed);
  }

  PeakDelay peak() {
    return PeakDelay.newBuilder()
        .setRecentMillis(highest(measured, 0, RECENT, 2))
        .setLastingMillis(highest(measured, 0, LASTING, 2))
        .build();
  }

  private int highest(int[] samples, int from, int to, int rank) {
    int window = to - from;
    System.arraycopy(samples, from, sorted, 0, window);
    Arrays.sort(sorted, 0, window);
    return sorted[window - rank];
  }
}
