package io.silkkv.node.sim;

import java.util.Optional;

/** Further callers of a simulation, which tell the world what they find. */
public interface Workload {
  Workload NONE = new Workload() {};

  /**
   * @param reshape asks for one more split or merge, unless the faults are over
   */
  default void start(Runnable reshape) {}

  /** The faults are over, and no further write begins. */
  default void stop() {}

  /** What it still waits for after {@link #stop}. */
  default Optional<String> unfinished() {
    return Optional.empty();
  }
}
