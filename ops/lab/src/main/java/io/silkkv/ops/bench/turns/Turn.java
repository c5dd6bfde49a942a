package io.silkkv.ops.bench.turns;

import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Event;
import io.silkkv.ops.bench.cluster.Events;
import io.silkkv.ops.bench.cluster.Fault;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.cluster.Reruns;
import io.silkkv.ops.bench.cluster.Times;
import io.silkkv.ops.bench.frame.Sampler;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.ops.bench.system.SilkSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One load of a {@link TurnsPlan}, with its fault. An invalid round is run again.
 *
 * @param roundTrip null without a proxy
 */
record Turn(TurnsPlan plan, ClusterOp op, int inFlight, @Nullable Duration roundTrip)
    implements Step<Contestant, Turn.Outcome> {
  /** A round, and the CPU time of the stages before and after it. */
  record Outcome(
      Measurement round,
      Map<StageCosts.StageThread, Double> before,
      Map<StageCosts.StageThread, Double> after) {}

  /** Latencies at a rate show what else the machine does; a closed loop keeps it busy. */
  @Override
  public void prepare(List<Contestant> systems) throws InterruptedException {
    if (plan.load().isOpen()) {
      plan.awaitCalm(systems);
    }
  }

  @Override
  public List<Outcome> play(Contestant cluster, int round)
      throws IOException, InterruptedException {
    if (roundTrip != null) {
      cluster.machines().setRoundTrip(roundTrip);
    }
    for (Reruns reruns = new Reruns(plan.times().rounds()); ; prepare(List.of(cluster))) {
      var before = stages(cluster);
      Outcome outcome = new Outcome(measure(cluster, round), before, stages(cluster));
      if (plan.fault() == Fault.KILL_LEADER || plan.fault() == Fault.ROLLING_RESTART) {
        cluster.system().restartKilled();
        for (LoadStep step : plan.warmUp()) {
          var unused = step.play(cluster, 1);
        }
      }
      if (!reruns.replaces(outcome.round().load())) {
        return List.of(outcome);
      }
    }
  }

  private Measurement measure(Contestant cluster, int round)
      throws IOException, InterruptedException {
    ClusterLoad calls = plan.load().with(inFlight);
    Times times = plan.times();
    double third = times.seconds() / 3;
    Event event =
        switch (plan.fault()) {
          case KILL_LEADER -> Events.KILL_LEADER;
          case ROLLING_RESTART -> Events.ROLLING_RESTART;
          case PAUSE_FOLLOWER -> Events.held(Events::pause, false, third);
          case NONE, CATCH_UP, CHECKPOINT -> null;
        };
    String workload =
        calls.workload(op)
            + plan.fault().suffix()
            + (roundTrip == null ? "" : "-rtt" + roundTrip.toMillis() + "ms");
    try (var io = new Sampler<>(1, cluster.system()::ioBytes)) {
      Measurement measured =
          new LoadStep(workload, calls.drive(op, times.seconds()), event, third, 0)
              .measure(cluster, round);
      return Reruns.quotable(measured, times.rounds())
          .with(Measurement.Watched.of(Sampler.gains(io.end(0))))
          .withOption("warm_up_seconds", times.warmUpSeconds());
    }
  }

  private Map<StageCosts.StageThread, Double> stages(Contestant cluster)
      throws InterruptedException {
    return plan.stages() && cluster.system() instanceof SilkSystem silk
        ? StageCosts.read(
            Stream.concat(silk.pids().stream(), Stream.of(cluster.generatorPid())).toList())
        : Map.of();
  }
}
