package io.silkkv.ops.bench.throughput;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.report.LoadReport;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Document;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The kind of scenario {@code throughput}: the same loads against several systems. All of them are
 * up all the time and warm, and only one is under load at a time.
 *
 * @param rate of an open loop; 0 for a closed one
 * @param stages whether to report the {@link StageCosts} of SilkKV
 */
public record ThroughputPlan(
    ClusterLoad load, int rate, double seconds, int rounds, boolean stages) {
  private static final int MAX_ROUND_TRIP_MILLIS = 500;

  public static Benchmark<?, ?> read(ScenarioFile file) {
    ClusterLoad load =
        ClusterLoad.read(file, file.count("shards", 1, 1_000), ClusterEnvironment.profile(file));
    var plan =
        new ThroughputPlan(
            load,
            file.count("rate", 0, 10_000_000),
            file.seconds("seconds", 1),
            file.count("rounds", 1, 100),
            file.flag("stages"));
    List<ClusterOp> ops =
        file.list("op", 1, op -> Choice.of("op", op, ScenarioFile.names(ClusterOp.class)));
    List<Integer> inFlight =
        file.list(
            "inflight",
            1,
            calls ->
                ScenarioFile.within(
                    "inflight", ScenarioFile.count(calls), 1, Drive.OPEN_IN_FLIGHT));
    List<Duration> roundTrips =
        file.list(
            "rtt",
            0,
            time ->
                Duration.ofMillis(
                    ScenarioFile.within(
                        "rtt", new Units.Millis().convert(time), 0, MAX_ROUND_TRIP_MILLIS)));
    SilkVariants variants = SilkVariants.read(file);
    List<String> systems =
        variants.systems(
            file, Stream.concat(ClusterSystem.PEERS.stream(), Stream.of("redis")).toList());
    if (load.cloud() != null
        && (!roundTrips.isEmpty() || !Collections.disjoint(systems, ClusterSystem.OVER_RESP))) {
      throw ScenarioFile.refused("the profile cloud goes with neither rtt, silkkv-resp nor redis");
    }
    if (!roundTrips.isEmpty() && systems.contains("redis")) {
      throw ScenarioFile.refused(
          "redis is one server, with no links for rtt: leave it out of the systems");
    }
    if (plan.stages) {
      var _ = StageCosts.jcmd();
    }
    Hardware hardware =
        roundTrips.isEmpty()
            ? Hardware.PLAIN
            : Hardware.PLAIN.behindProxy(Collections.min(roundTrips));
    List<ThroughputStep> steps = new ArrayList<>();
    for (ClusterOp op : ops) {
      for (int calls : plan.rate > 0 ? List.of(Drive.OPEN_IN_FLIGHT) : inFlight) {
        if (roundTrips.isEmpty()) {
          steps.add(new ThroughputStep(plan, op, calls, null));
        }
        roundTrips.forEach(roundTrip -> steps.add(new ThroughputStep(plan, op, calls, roundTrip)));
      }
    }
    return Benchmark.of(
        Scenario.of(systems, ClusterEnvironment.of(variants, load, hardware), steps)
            .repeated(warmUp(ops, inFlight, file.seconds("warm-up-seconds", 0)), plan.rounds),
        (bench, turns) ->
            result(
                bench,
                turns,
                plan.rate == 0 && roundTrips.isEmpty() && !ops.contains(ClusterOp.MIXED)
                    ? inFlight
                    : List.of()));
  }

  /**
   * Closed loops, since a JVM gets warm by calls and not by seconds. Few calls at a time get a
   * share too: code that runs once per batch is cold after full ones.
   */
  private static List<LoadStep> warmUp(
      List<ClusterOp> ops, List<Integer> inFlight, double seconds) {
    List<Integer> loads =
        Stream.of(Collections.min(inFlight), Collections.max(inFlight)).distinct().toList();
    List<LoadStep> steps = new ArrayList<>();
    for (ClusterOp op : seconds == 0 ? List.<ClusterOp>of() : ops) {
      for (int calls : loads) {
        steps.add(
            new LoadStep(
                ScenarioFile.name(op) + " x" + calls + " warm-up",
                Drive.closed(op, calls, seconds / loads.size())));
      }
    }
    return steps;
  }

  /**
   * @param columns the calls in flight of the manual's table; none for loads that it cannot show
   */
  private static Result result(
      Bench bench, List<ThroughputStep.Outcome> turns, List<Integer> columns) {
    RunReport report = bench.report(0, turns.stream().map(ThroughputStep.Outcome::round).toList());
    StageCosts costs = new StageCosts();
    for (ThroughputStep.Outcome turn : turns) {
      Measurement round = turn.round();
      costs.add(
          round.system() + " " + round.workload(),
          round.load().count(),
          turn.before(),
          turn.after());
    }
    Document table =
        columns.isEmpty()
            ? LoadReport.of(report).markdownOnly()
            : Loads.of(report).throughput(columns);
    return Result.of(report, table.append(costs.document()));
  }
}
