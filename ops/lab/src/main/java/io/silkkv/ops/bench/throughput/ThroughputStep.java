package io.silkkv.ops.bench.throughput;

import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.Quiescence;
import io.silkkv.ops.bench.cluster.Reruns;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.scenario.SystemTurn;
import io.silkkv.ops.bench.system.SilkSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One load of a {@link ThroughputPlan}. An invalid round is run again.
 *
 * @param roundTrip null without a proxy
 */
record ThroughputStep(ThroughputPlan plan, ClusterOp op, int inFlight, @Nullable Duration roundTrip)
    implements SystemTurn<BenchCluster, ThroughputStep.Outcome> {
  /** A round, and the CPU time of the stages before and after it. */
  record Outcome(
      Measurement round,
      Map<StageCosts.StageThread, Double> before,
      Map<StageCosts.StageThread, Double> after) {}

  /** Latencies at a rate show what else the machine does; a closed loop keeps it busy. */
  @Override
  public void prepare(List<BenchCluster> systems) throws InterruptedException {
    if (plan.rate() > 0 && plan.rounds() >= Reruns.ROUNDS_TO_QUOTE) {
      new Quiescence().await(systems.stream().map(BenchCluster::system).toList());
    }
  }

  @Override
  public List<Outcome> play(BenchCluster cluster, int round)
      throws IOException, InterruptedException {
    if (roundTrip != null) {
      cluster.machines().setRoundTrip(roundTrip);
    }
    boolean open = plan.rate() > 0;
    Drive drive =
        open
            ? Drive.steady(op, plan.rate(), plan.seconds())
            : Drive.closed(op, inFlight, plan.seconds());
    String workload =
        ScenarioFile.name(op)
            + (open ? "-" + plan.rate() + "/s" : "-inflight" + inFlight)
            + plan.load().suffix()
            + (roundTrip == null ? "" : "-rtt" + roundTrip.toMillis() + "ms");
    for (Reruns reruns = new Reruns(plan.rounds()); ; prepare(List.of(cluster))) {
      var before = stages(cluster);
      Measurement measured = Reruns.quotable(cluster.drive(workload, round, drive), plan.rounds());
      if (!reruns.replaces(measured.load())) {
        return List.of(new Outcome(measured, before, stages(cluster)));
      }
    }
  }

  private Map<StageCosts.StageThread, Double> stages(BenchCluster cluster)
      throws InterruptedException {
    return plan.stages() && cluster.system() instanceof SilkSystem silk
        ? StageCosts.read(
            Stream.concat(silk.pids().stream(), Stream.of(cluster.generatorPid())).toList())
        : Map.of();
  }
}
