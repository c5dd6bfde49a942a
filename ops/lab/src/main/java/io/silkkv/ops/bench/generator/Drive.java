package io.silkkv.ops.bench.generator;

import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.load.ClosedLoop;
import io.silkkv.ops.bench.load.Driver;
import io.silkkv.ops.bench.load.LoadLimits;
import io.silkkv.ops.bench.load.LoadProgress;
import io.silkkv.ops.bench.load.OpenLoop;
import io.silkkv.ops.bench.load.ParkingPacer;
import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.load.Schedule;
import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import java.util.List;
import java.util.function.LongSupplier;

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

  public Drive untilP99Exceeds(double millis) {
    return new Drive(op, inFlight, phases, seconds, millis);
  }

  public boolean isOpen() {
    return !phases.isEmpty();
  }

  /** Runs the loop in this process, for at most so many seconds. */
  public LoadResult run(
      LongSupplier clock,
      double mostSeconds,
      LoadLimits limits,
      OperationSource source,
      AsyncLoadTarget target,
      Oracle oracle,
      LoadProgress.Listener listener)
      throws InterruptedException {
    Driver driver = Driver.async(target, inFlight);
    if (!isOpen()) {
      return new ClosedLoop(clock, limits)
          .run(mostSeconds, Long.MAX_VALUE, source, driver, oracle, listener);
    }
    Schedule schedule = Schedule.of(phases, mostSeconds);
    return new OpenLoop(clock, new ParkingPacer(clock), limits)
        .run(schedule, source, driver, oracle, listener);
  }
}
