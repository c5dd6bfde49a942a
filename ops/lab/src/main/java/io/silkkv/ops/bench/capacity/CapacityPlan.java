package io.silkkv.ops.bench.capacity;

import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.cluster.Quiescence;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.generator.PeerRetries;
import io.silkkv.ops.bench.load.Windows;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.CpuGroup;
import io.silkkv.ops.page.Unit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The kind of scenario {@code capacity}. A system's capacity is the highest rate at which no call
 * fails, and no window of ten seconds has a p99 above 100 ms. Each system gets a new cluster, alone
 * on the machine. An {@link OverloadSteps} follows each search.
 *
 * @param seconds of the run that confirms a rate
 */
public record CapacityPlan(ClusterOp op, double seconds) {
  private static final double LIMIT_MILLIS = 100;
  private static final int CLOSED_IN_FLIGHT = 64;

  /** The long run goes in parts, so that one that fails ends early. */
  private static final int PART_SECONDS = 30;

  /** A step of the overload is counted for this part of {@link #seconds}. */
  private static final int STEP_PART = 3;

  private static final int LONGEST_STEP_SECONDS = 30;

  /** The last run of a search, or the steps of an overload. */
  private record Found(List<Measurement> parts, List<Row> steps) {}

  public static Benchmark<?, ?> read(ScenarioFile file) {
    var plan =
        new CapacityPlan(
            file.choice("op", ScenarioFile.names(ClusterOp.class)), file.seconds("seconds", 1));
    LoadStep closed =
        new LoadStep(
            "warm-up",
            Drive.closed(
                plan.op, CLOSED_IN_FLIGHT, Math.max(1, file.seconds("warm-up-seconds", 0) / 2)));
    SilkVariants variants = SilkVariants.read(file);
    var environment =
        ClusterEnvironment.of(
            variants,
            ClusterLoad.read(file, 1, null),
            Hardware.PLAIN.withQuota(file.count("overload-cpu", CpuGroup.MIN_PERCENT, 100_000)));
    List<Scenario<BenchCluster, Found>> scenarios = new ArrayList<>();
    for (String name : variants.systems(file, ClusterSystem.PEERS)) {
      scenarios.add(
          new Scenario<>(
              "",
              List.of(name),
              environment,
              List.of(closed),
              0,
              List.of(),
              runner -> plan.search(runner, runner.system(name), closed)));
    }
    return new Benchmark<>(scenarios, CapacityPlan::result, false);
  }

  private void search(Runner<BenchCluster, Found> runner, BenchCluster cluster, LoadStep closed)
      throws IOException, InterruptedException {
    List<Measurement> parts = new ArrayList<>();
    double capacity =
        Bisection.find(
            closed.measure(cluster, 2).load().rate(),
            rate -> holds(cluster, rate, Math.min(Windows.SECONDS, seconds), parts),
            rate -> holds(cluster, rate, seconds, parts));
    parts.replaceAll(part -> part.with(Map.of(Metric.CAPACITY_PER_S, capacity)));
    runner.report(new Found(parts, List.of()));
    runner.save();
    // At least a deadline, if the runs are that long: held calls end in waves of that period.
    double least = Math.min(seconds, (double) PeerRetries.DEADLINE.toSeconds());
    OverloadSteps overload =
        new OverloadSteps(
            cluster,
            op,
            Math.min(LONGEST_STEP_SECONDS, Math.ceil(Math.max(least, seconds / STEP_PART))));
    cluster
        .testbed()
        .bench()
        .attempt(
            "the overload of " + cluster.system().name(),
            () -> runner.report(new Found(List.of(), overload.run())));
  }

  /**
   * @param parts is left with those of this run
   */
  private boolean holds(BenchCluster cluster, double rate, double length, List<Measurement> parts)
      throws IOException, InterruptedException {
    String workload = "capacity-" + ScenarioFile.name(op) + cluster.load().suffix();
    Quiescence.await(cluster.system());
    parts.clear();
    double worst = 0;
    long failed = 0;
    for (double left = length;
        left > 0 && worst <= LIMIT_MILLIS && failed == 0;
        left -= PART_SECONDS) {
      Drive drive = Drive.steady(op, rate, Math.min(left, PART_SECONDS));
      Measurement part =
          cluster.drive(workload, parts.size() + 1, drive.untilP99Exceeds(LIMIT_MILLIS));
      parts.add(part);
      worst = Math.max(worst, part.load().worstMillis(OpStatistics::worstP99));
      failed += part.load().failed();
    }
    cluster
        .testbed()
        .bench()
        .note("  at %.0f/s: worst p99 %s ms, %d failed", rate, Unit.digits(worst), failed);
    return worst <= LIMIT_MILLIS && failed == 0;
  }

  private static Result result(Bench bench, List<Found> all) {
    RunReport report =
        bench
            .report(0, all.stream().flatMap(found -> found.parts().stream()).toList())
            .with(all.stream().flatMap(found -> found.steps().stream()).toList());
    return Result.of(report, Goodput.of(report));
  }
}
