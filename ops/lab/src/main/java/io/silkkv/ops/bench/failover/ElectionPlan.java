package io.silkkv.ops.bench.failover;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Events;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.cluster.Prefill;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.scenario.SystemTurn;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * The kind of scenario {@code elections}: counts the new terms of SilkKV's groups under a strain
 * that a detector could take for a failure. Each strain and system has a new cluster, alone on the
 * machine.
 *
 * @param seconds of each strain
 * @param busyThreads that compete with the nodes for the CPUs
 * @param loss the share of what nodes send each other that has to be sent again
 */
public record ElectionPlan(
    SilkVariants variants,
    ClusterLoad load,
    int rate,
    double seconds,
    double warmUpSeconds,
    int busyThreads,
    double loss,
    Duration roundTrip) {
  /** A single client would protect the servers by its own limit of calls in flight. */
  private static final int OVERLOAD_CLIENTS = 16;

  private static final int OVERLOAD_IN_FLIGHT = 8192;

  /** A flapping node is away, and then back, for a time between these: around every limit. */
  private static final double SHORTEST_FLAP_SECONDS = 0.1;

  private static final double LONGEST_FLAP_SECONDS = 2.5;
  private static final double ANSWER_LIMIT_SECONDS = 60;

  private enum Strain {
    BUSY_CPUS,
    OVERLOAD,
    LOSS,
    DISTANCE,
    FLAPPING
  }

  public static Benchmark<?, ?> read(ScenarioFile file) {
    SilkVariants variants = SilkVariants.read(file);
    var plan =
        new ElectionPlan(
            variants,
            ClusterLoad.read(file, file.count("groups", 1, 64), null),
            file.count("rate", 1, 10_000_000),
            file.seconds("seconds", 1),
            file.seconds("warm-up-seconds", 0),
            file.count("busy-threads-per-cpu", 1, 64) * Runtime.getRuntime().availableProcessors(),
            file.number("loss", 0, 0.5),
            Duration.ofMillis(file.millis("rtt")));
    List<String> systems = variants.systems(file, List.of());
    List<Scenario<BenchCluster, Measurement>> scenarios = new ArrayList<>();
    for (Strain strain :
        file.list(
            "strains", 1, name -> Choice.of("strain", name, ScenarioFile.names(Strain.class)))) {
      SystemTurn<BenchCluster, Measurement> step = (cluster, _) -> plan.count(cluster, strain);
      for (String system : systems) {
        scenarios.add(
            Scenario.of(List.of(system), plan.environment(strain), List.of(step))
                .in(ScenarioFile.name(strain)));
      }
    }
    return new Benchmark<>(scenarios, ElectionPlan::result, true);
  }

  private ClusterEnvironment environment(Strain strain) {
    Hardware hardware =
        switch (strain) {
          case BUSY_CPUS ->
              new Hardware(
                  Hardware.Devices.NONE, null, ClusterSystem.Scale.DEFAULTS, 0, busyThreads);
          case OVERLOAD -> Hardware.PLAIN;
          case LOSS, DISTANCE, FLAPPING -> Hardware.PLAIN.behindProxy(Duration.ZERO);
        };
    // The planner's transfers are terms too. They count where they could feed a storm.
    List<String> settings =
        List.of(
            "cluster.groups=" + load.shards(),
            "placement.automatic=" + (strain == Strain.FLAPPING));
    return new ClusterEnvironment(variants, settings, load, load.splitAt(), Prefill.PUT, hardware);
  }

  private List<Measurement> count(BenchCluster cluster, Strain strain)
      throws IOException, InterruptedException {
    cluster.warmUp(warmUpSeconds);
    long before = terms(cluster);
    String workload = ScenarioFile.name(strain);
    Drive steady = Drive.steady(ClusterOp.MIXED, rate, seconds);
    LoadStep step =
        switch (strain) {
          case BUSY_CPUS -> new LoadStep(workload, steady);
          case OVERLOAD -> {
            cluster.useClients(OVERLOAD_CLIENTS);
            yield new LoadStep(
                workload, Drive.closed(ClusterOp.MIXED, OVERLOAD_IN_FLIGHT, seconds));
          }
          case LOSS -> {
            cluster.machines().setLoss(loss);
            yield new LoadStep(workload, steady);
          }
          case DISTANCE -> {
            cluster.machines().setRoundTrip(roundTrip);
            yield new LoadStep(workload, steady);
          }
          case FLAPPING -> new LoadStep(workload, steady, _ -> () -> flap(cluster), 0, 0);
        };
    Measurement measured = step.measure(cluster, 1);
    long elections = terms(cluster) - before;
    cluster.testbed().bench().note("  %s %s: %d elections", measured.system(), workload, elections);
    return List.of(
        measured
            .with(measured.load().forgivingLateness())
            .with(Map.of(Metric.ELECTIONS, (double) elections)));
  }

  /** Every system gets the same times. The member leads at first. */
  private void flap(BenchCluster cluster) throws IOException, InterruptedException {
    Bench bench = cluster.testbed().bench();
    int member = cluster.leader();
    Random random = new Random(0);
    for (long began = bench.nanos(); bench.secondsSince(began) < seconds; ) {
      try (Closeable _ = Events.unplug(cluster, member)) {
        Polling.pause(random.nextDouble(SHORTEST_FLAP_SECONDS, LONGEST_FLAP_SECONDS));
      }
      Polling.pause(random.nextDouble(SHORTEST_FLAP_SECONDS, LONGEST_FLAP_SECONDS));
    }
  }

  private static long terms(BenchCluster cluster) throws InterruptedException {
    return Polling.find(
        "the terms of all nodes",
        () -> {
          try {
            return Optional.of(((SilkSystem) cluster.system()).leaders().terms());
          } catch (OpsException silent) {
            return Optional.empty();
          }
        },
        cluster.testbed().bench()::nanos,
        ANSWER_LIMIT_SECONDS);
  }

  private static Result result(Bench bench, List<Measurement> measured) {
    RunReport report = bench.report(0, measured);
    Sheet sheet =
        new Sheet(
            2, "Strain", "System", "Elections", "Calls/s", "p99, ms", "Slowest call", "Failed");
    for (Measurement one : measured) {
      Loads own = Loads.of(report).only(one.system(), one.workload());
      sheet.row(
          one.workload(),
          SystemFacts.title(one.system()),
          Cell.count(one.statistic(Metric.ELECTIONS)),
          Cell.number(one.load().rate()),
          own.millis(Metric.P99_US),
          own.millis(Metric.MAX_US),
          own.failed());
    }
    return new Result(
        new Document().table(sheet),
        () -> ReportJson.encode(report),
        report.systems(),
        !report.hasWrongReads());
  }
}
