package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.cluster.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.load.Phase;
import java.util.List;

/**
 * One run of a load generator.
 *
 * @param inFlight most calls without an answer
 * @param phases rates of an open loop, with calls at equal distances; none for a closed loop
 */
public record Drive(ClusterOp op, int inFlight, List<Phase> phases, double seconds) {
  /** Calls that hang must not keep others back. */
  public static final int OPEN_IN_FLIGHT = 2048;

  public static Drive closed(ClusterOp op, int inFlight, double seconds) {
    return new Drive(op, inFlight, List.of(), seconds);
  }

  public static Drive steady(ClusterOp op, double rate, double seconds) {
    return new Drive(op, OPEN_IN_FLIGHT, List.of(new Phase(seconds, rate)), seconds);
  }

  boolean isOpen() {
    return !phases.isEmpty();
  }
}
