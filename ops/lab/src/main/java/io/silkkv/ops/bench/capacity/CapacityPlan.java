package io.silkkv.ops.bench.capacity;

import io.silkkv.ops.bench.cluster.Aftermath;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.generator.Retries;
import io.silkkv.ops.bench.load.Windows;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.report.LoadReport;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.Row;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.environment.CloudProfile;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Unit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Each system's capacity: the highest rate at which no call fails, and no window of ten seconds has
 * a p99 above 100 ms. Each system and value size gets a new cluster, alone on the machine. An
 * {@link Overload} follows each search.
 *
 * @param seconds of the run that confirms a rate
 * @param overloadCpuPercent each server's quota during the overload; 0 for none
 * @param cloud null for the conditions of this machine
 */
public record CapacityPlan(
    List<String> systems,
    SilkVariants variants,
    ClusterOp op,
    List<Integer> valueBytes,
    int keys,
    double seconds,
    double warmUpSeconds,
    int overloadCpuPercent,
    @Nullable CloudProfile cloud) {
  private static final double LIMIT_MILLIS = 100;
  private static final int CLOSED_IN_FLIGHT = 64;

  /** The long run goes in parts, so that one that fails ends early. */
  private static final int PART_SECONDS = 30;

  /** A step of the overload is counted for this part of {@link #seconds}. */
  private static final int STEP_PART = 3;

  private static final int LONGEST_STEP_SECONDS = 30;

  /** The last run of a search, or the steps of an overload. */
  private record Found(List<Measurement> parts, List<Row> steps) {}

  public Benchmark<?, ?> benchmark() {
    LoadStep closed =
        new LoadStep("warm-up", Drive.closed(op, CLOSED_IN_FLIGHT, Math.max(1, warmUpSeconds / 2)));
    List<Scenario<Contestant, Found>> scenarios = new ArrayList<>();
    for (int bytes : valueBytes) {
      ClusterLoad load =
          ClusterLoad.plain(keys, bytes).under(cloud, cloud == null ? 1 : CloudProfile.SHARDS);
      var environment =
          ClusterEnvironment.of(variants, load, Hardware.PLAIN.withQuota(overloadCpuPercent));
      for (String name : systems) {
        scenarios.add(
            new Scenario<>(
                bytes + "B",
                List.of(name),
                environment,
                List.of(closed),
                0,
                List.of(),
                runner -> search(runner, runner.system(name), closed)));
      }
    }
    return new Benchmark<>(scenarios, this::result, false);
  }

  private void search(Runner<Contestant, Found> runner, Contestant cluster, LoadStep closed)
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
    double least = Math.min(seconds, (double) Retries.DEADLINE.toSeconds());
    Overload overload =
        new Overload(
            cluster,
            op,
            Math.min(LONGEST_STEP_SECONDS, Math.ceil(Math.max(least, seconds / STEP_PART))));
    cluster
        .site()
        .bench()
        .attempt(
            "the overload of " + cluster.system().name(),
            () -> runner.report(new Found(List.of(), overload.run(capacity))));
  }

  /**
   * @param parts is left with those of this run
   */
  private boolean holds(Contestant cluster, double rate, double length, List<Measurement> parts)
      throws IOException, InterruptedException {
    String workload =
        "capacity-"
            + op.optionName()
            + "-"
            + cluster.load().valueBytes()
            + "B"
            + cluster.load().profileSuffix();
    Aftermath.await(cluster.system());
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
      worst = Math.max(worst, part.load().worstMillis(OpFigures::worstP99));
      failed += part.load().failed();
    }
    cluster
        .site()
        .bench()
        .note("  at %.0f/s: worst p99 %s ms, %d failed", rate, Unit.digits(worst), failed);
    return worst <= LIMIT_MILLIS && failed == 0;
  }

  private Result result(Bench bench, List<Found> all) {
    RunReport report =
        bench
            .report(null, all.stream().flatMap(found -> found.parts().stream()).toList())
            .with(all.stream().flatMap(found -> found.steps().stream()).toList());
    Document document = new Document().paragraph(ClusterEnvironment.conditions(cloud, systems));
    LoadReport.of(document, report, workload -> workload.startsWith("capacity-"))
        .heading("Capacity and overload");
    return Result.of(report, document.append(Goodput.of(report)));
  }
}
