package io.silkkv.ops.bench.turns;

import io.silkkv.ops.bench.cluster.Aftermath;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Fault;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.cluster.Reruns;
import io.silkkv.ops.bench.cluster.Times;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.report.LoadReport;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Environment;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.system.ServerFigures;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Document;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The same loads against several systems. All of them are up all the time and warm, and only one is
 * under load at a time.
 *
 * @param systems names out of the variants and {@link ClusterSystem#PEERS}
 * @param moreShards each adds a system: SilkKV with its defaults and so many shards
 * @param inFlight each operation is measured with each of them; none is more than the load's
 * @param roundTrips between the servers of each system, in turns; none for no proxy
 * @param stages whether to report the {@link StageCosts} of SilkKV
 */
public record TurnsPlan(
    List<String> systems,
    SilkVariants variants,
    List<Integer> moreShards,
    List<ClusterOp> ops,
    List<Integer> inFlight,
    ClusterLoad load,
    Fault fault,
    Times times,
    List<Duration> roundTrips,
    boolean stages) {
  /**
   * Keeps a system busy; an open loop may have thousands, which would be a flood without a rate.
   */
  private static final int MOST_IN_WARM_UP = 64;

  /** The kernel counts CPU time in ticks of 10 ms, and an idle server uses few. */
  private static final int IDLE_SECONDS = 10;

  public Benchmark<?, ?> benchmark() {
    Map<String, Integer> shards = new LinkedHashMap<>();
    systems.forEach(name -> shards.put(name, load.shards()));
    moreShards.forEach(count -> shards.put(SilkVariants.DEFAULTS + "-" + count + "shards", count));
    Hardware hardware =
        roundTrips.isEmpty()
            ? Hardware.PLAIN
            : Hardware.PLAIN.behindProxy(Collections.min(roundTrips));
    Environment<Contestant> environment =
        (site, name) ->
            ClusterEnvironment.of(
                    variants, load.under(load.cloud(), shards.getOrDefault(name, 1)), hardware)
                .start(site, name);
    List<Turn> steps = new ArrayList<>();
    for (ClusterOp op : ops) {
      for (int calls : inFlight) {
        if (roundTrips.isEmpty()) {
          steps.add(new Turn(this, op, calls, null));
        }
        roundTrips.forEach(roundTrip -> steps.add(new Turn(this, op, calls, roundTrip)));
      }
    }
    List<String> names = List.copyOf(shards.keySet());
    var scenario = Scenario.of(names, environment, steps).repeated(warmUp(), times.rounds());
    return Benchmark.of(
        moreShards.isEmpty() ? scenario : scenario.then(runner -> addIdleCosts(runner, names)),
        this::result);
  }

  /** Few calls at a time get a share too: code that runs once per batch is cold after full ones. */
  List<LoadStep> warmUp() {
    List<Integer> loads =
        load.isOpen()
            ? List.of(Math.min(load.inFlight(), MOST_IN_WARM_UP))
            : Stream.of(Collections.min(inFlight), load.inFlight()).distinct().toList();
    List<LoadStep> steps = new ArrayList<>();
    for (ClusterOp op : times.warmUpSeconds() == 0 ? List.<ClusterOp>of() : ops) {
      for (int calls : loads) {
        steps.add(
            new LoadStep(
                op.optionName() + " x" + calls + " warm-up",
                Drive.closed(op, calls, times.warmUpSeconds() / loads.size())));
      }
    }
    return steps;
  }

  /**
   * Waits until no system works off a load any more, unless the figures cannot be quoted anyway.
   */
  void awaitCalm(List<Contestant> all) throws InterruptedException {
    if (times.rounds() >= Reruns.ROUNDS_TO_QUOTE) {
      new Aftermath().await(all.stream().map(Contestant::system).toList());
    }
  }

  /** What one server uses without load, on average. */
  private void addIdleCosts(Runner<Contestant, Turn.Outcome> runner, List<String> names)
      throws IOException, InterruptedException {
    List<Contestant> all = new ArrayList<>();
    for (String name : names) {
      all.add(runner.system(name));
    }
    awaitCalm(all);
    List<ServerFigures> used =
        Aftermath.usedIn(IDLE_SECONDS, all.stream().map(Contestant::system).toList());
    runner.amend(
        turn -> {
          int index = names.indexOf(turn.round().system());
          int members = all.get(index).system().members();
          Map<Metric, Double> idle =
              Map.of(
                  Metric.IDLE_CPU_MS, 1e3 * used.get(index).cpuSeconds() / IDLE_SECONDS / members,
                  Metric.IDLE_THREADS, used.get(index).threads() / members);
          return new Turn.Outcome(turn.round().with(idle), turn.before(), turn.after());
        });
  }

  private Result result(Bench bench, List<Turn.Outcome> turns) {
    RunReport report = bench.report(null, turns.stream().map(Turn.Outcome::round).toList());
    Document document =
        new Document().paragraph(ClusterEnvironment.conditions(load.cloud(), systems));
    StageCosts costs = new StageCosts();
    for (Turn.Outcome turn : turns) {
      Measurement round = turn.round();
      costs.add(
          round.system() + " " + round.workload(),
          round.load().count(),
          turn.before(),
          turn.after());
    }
    LoadReport.of(document, report, workload -> true)
        .append(costs.document())
        .append(SmallBesideLarge.of(report));
    return Result.of(
        report,
        moreShards.isEmpty()
            ? document
            : document.append(ShardCost.of(report, SilkVariants.DEFAULTS)));
  }
}
