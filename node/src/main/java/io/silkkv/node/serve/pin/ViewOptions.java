package io.silkkv.node.serve.pin;

import java.time.Duration;

/**
 * Bounds of pinned views.
 *
 * @param lease how long a view stays without being read
 * @param maxViews most views and snapshot scans of the node; one more is OVERLOADED
 * @param heldBytes most log bytes that shards with views may take in since their oldest one was
 *     pinned, all together; beyond it the oldest views end
 */
public record ViewOptions(Duration lease, int maxViews, long heldBytes) {
  /** What a node uses unless it is told otherwise. */
  public static final ViewOptions DEFAULT = new ViewOptions(Duration.ofSeconds(30), 4096, 1L << 30);

  /** Checks that nothing is bounded by zero. */
  public ViewOptions {
    if (lease.isNegative() || lease.isZero() || maxViews < 1 || heldBytes < 1) {
      throw new IllegalArgumentException(
          "a lease, one view and one byte at least must be allowed, but they are "
              + lease
              + ", "
              + maxViews
              + ", "
              + heldBytes);
    }
  }
}
