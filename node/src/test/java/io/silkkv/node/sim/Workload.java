package io.silkkv.node.sim;

import java.util.List;
import java.util.Optional;

/** Further callers of a simulation, which tell the world what they find. */
public interface Workload {
  /** Runs several side by side. */
  static Workload all(List<Workload> parts) {
    return new Workload() {
      @Override
      public void start(Runnable reshape) {
        parts.forEach(part -> part.start(reshape));
      }

      @Override
      public void endFaults() {
        parts.forEach(Workload::endFaults);
      }

      @Override
      public void stop() {
        parts.forEach(Workload::stop);
      }

      @Override
      public Optional<String> unfinished() {
        return parts.stream().flatMap(part -> part.unfinished().stream()).findFirst();
      }
    };
  }

  /** Where shards are to be split and merged; none for anywhere among the letters. */
  default List<String> boundaries() {
    return List.of();
  }

  /**
   * @param reshape asks for one more split or merge, unless the faults are over
   */
  default void start(Runnable reshape) {}

  /** No further fault begins. The cluster must come to rest under the load that goes on. */
  default void endFaults() {}

  /** The faults are over, and no further write begins. */
  default void stop() {}

  /** What it still waits for after {@link #stop}. */
  default Optional<String> unfinished() {
    return Optional.empty();
  }
}
