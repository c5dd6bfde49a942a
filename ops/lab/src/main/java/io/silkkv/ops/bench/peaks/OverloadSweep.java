package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.system.CallTimes;
import io.silkkv.ops.bench.system.SilkSystem;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Offers a warm system fixed rates up to twice the capacity, each as one load without a pause. The
 * highest rate lasts longest. The one below comes after it, and so finds a full backlog: a system
 * that starts without one would pass it off as a burst.
 */
final class OverloadSweep {
  private static final double HIGHEST = 2;

  /** In capacities. */
  private static final List<Double> STEPS = List.of(0.5, 1.0, HIGHEST, 1.5);

  private OverloadSweep() {}

  /** The loads in their order, each of one round. */
  static List<Peaks> steps(Peaks capacity) {
    return STEPS.stream()
        .map(times ->
            capacity.lasting(times, times == HIGHEST ? capacity.mostRounds() : capacity.rounds()))
        .toList();
  }

  /** Ends early once a member has exited. */
  static void run(
      PeakPlan plan, String pass, Runner<BenchCluster, Measurement> runner, BenchCluster cluster)
      throws IOException, InterruptedException {
    for (Peaks step : steps(plan.peaks())) {
      CallTimes before = writeTimes(cluster);
      Measurement round = new PeakStep(plan, step, step.round(), pass, 1).watch(cluster).round();
      double admitted = 1e6 * writeTimes(cluster).since(before).p99Seconds();
      int exited = cluster.system().exited().size();
      // A late generator only adds latency, and tries to offer the whole rate all the same.
      runner.report(
          round
              .with(round.load().forgivingLateness())
              .with(Map.of(Metric.ADMITTED_US, admitted, Metric.EXITED, (double) exited)));
      runner.save();
      if (exited > 0) {
        return;
      }
    }
  }

  private static CallTimes writeTimes(BenchCluster cluster) throws InterruptedException {
    return cluster.system() instanceof SilkSystem silk ? silk.writeTimes() : CallTimes.NONE;
  }
}
