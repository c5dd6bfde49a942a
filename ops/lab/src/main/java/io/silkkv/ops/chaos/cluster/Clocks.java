package io.silkkv.ops.chaos.cluster;

import java.io.IOException;
import java.time.Duration;

/** Wall clocks of nodes that can be wrong. Thread-safe. */
public interface Clocks {
  /**
   * Sets the clock of a node; it jumps about a second later.
   *
   * @param offset from the machine's clock, in whole seconds; zero makes it right again
   */
  void set(String node, Duration offset) throws IOException;
}
