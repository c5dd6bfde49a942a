package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.cluster.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.load.Phase;
import java.util.List;

/**
 * One run of a load generator.
 *
 * @param inFlight most calls without an answer
 * @param phases rates of an open loop, with calls at equal distances; none for a closed loop
 * @param p99LimitMillis an open loop ends early once a call has failed, or its worst window is
 *     certain to exceed this; 0 for no limit
 */
public record Drive(
    ClusterOp op, int inFlight, List<Phase> phases, double seconds, double p99LimitMillis) {
  /** Calls that hang must not keep others back. */
  public static final int OPEN_IN_FLIGHT = 2048;

  public Drive(ClusterOp op, int inFlight, List<Phase> phases, double seconds) {
    this(op, inFlight, phases, seconds, 0);
  }

  public static Drive closed(ClusterOp op, int inFlight, double seconds) {
    return new Drive(op, inFlight, List.of(), seconds);
  }

  public static Drive steady(ClusterOp op, double rate, double seconds) {
    return new Drive(op, OPEN_IN_FLIGHT, List.of(new Phase(seconds, rate)), seconds);
  }

  Drive untilP99Exceeds(double millis) {
    return new Drive(op, inFlight, phases, seconds, millis);
  }

  boolean isOpen() {
    return !phases.isEmpty();
  }
}
