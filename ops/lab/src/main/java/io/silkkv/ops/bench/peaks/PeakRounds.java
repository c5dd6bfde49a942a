package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.Reruns;
import io.silkkv.ops.bench.report.BacklogTrend;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.RateVerdict;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.system.ReplicaSamples;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.device.BlockDevice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rounds of one warm system: as many of each rate as its verdict needs. For one thread. */
final class PeakRounds implements RateSearch.Attempts {
  /** A system that recovers from a rate gets so much of the low rate at a time. */
  private static final PeakPeriod IDLE_PERIOD = new PeakPeriod(0, 5);

  private static final int MAX_IDLE_PERIODS = 24;

  /** The share of the device's limit below which a system in an idle period has done its work. */
  private static final double CALM_SHARE = 0.1;

  private final PeakPlan plan;
  private final String pass;
  private final Runner<BenchCluster, Measurement> runner;

  /** A peer's is replaced when it is broken. */
  private BenchCluster cluster;

  /** The rounds that count so far, of each rate. */
  private final Map<Peaks, Integer> counted = new HashMap<>();

  PeakRounds(
      PeakPlan plan, String pass, Runner<BenchCluster, Measurement> runner, BenchCluster cluster) {
    this.plan = plan;
    this.pass = pass;
    this.runner = runner;
    this.cluster = cluster;
  }

  void search() throws IOException, InterruptedException {
    Peaks first = plan.peaks();
    if (first.climb() > 1) {
      Optional<Peaks> held = RateSearch.throughSlice(first, plan.tries(), this);
      cluster
          .testbed()
          .bench()
          .note("%s holds %s", cluster.system().name(), held.map(Peaks::text).orElse("no rate"));
    } else {
      RateVerdict _ = rounds(first, first.mostRounds());
    }
  }

  @Override
  public RateVerdict prove(Peaks step) throws IOException, InterruptedException {
    // SilkKV must recover by itself.
    if (!recover() && !(cluster.system() instanceof SilkSystem)) {
      replace();
    }
    RateVerdict verdict = rounds(step, step.mostRounds());
    runner.save();
    return verdict;
  }

  /**
   * Runs short idle periods until the disks are calm and the calls quick.
   *
   * @return false if a member has exited, or calls still fail in the last idle period
   */
  private boolean recover() throws IOException, InterruptedException {
    List<Path> disks = cluster.system().dataDirectories();
    double calmBytes =
        CALM_SHARE * plan.hardware().devices().limit() * IDLE_PERIOD.seconds() * disks.size();
    RateVerdict verdict = RateVerdict.FAILED;
    for (int i = 1; i <= MAX_IDLE_PERIODS && isIntact(); i++) {
      BlockDevice.Traffic before = BlockDevice.traffic(disks);
      Measurement rest = watch(plan.peaks(), IDLE_PERIOD, Loads.REST, i).round();
      runner.report(rest);
      verdict = RateVerdict.of(rest.load(), plan.peaks().limitMillis(), BacklogTrend.UNKNOWN);
      if (verdict.keepsLimit() && BlockDevice.traffic(disks).since(before).bytes() < calmBytes) {
        break;
      }
      cluster.testbed().bench().note("  %s has not recovered yet", cluster.system().name());
    }
    return verdict != RateVerdict.FAILED && isIntact();
  }

  private boolean isIntact() {
    return cluster.system().exited().isEmpty();
  }

  /** A peer with a full volume or a long stall would fail the lower rates too. */
  private void replace() throws IOException, InterruptedException {
    String name = cluster.system().name();
    cluster.testbed().bench().note("%s does not recover, and gets a new cluster", name);
    runner.retire(name);
    cluster = runner.system(name);
    for (PeakStep part : plan.warmUp(name, pass)) {
      PeakStep.Watched _ = part.watch(cluster);
    }
    boolean _ = recover();
  }

  /**
   * Runs a rate for its fewest rounds, and on until its backlog is level. A climb's step ends at
   * the limit.
   */
  private RateVerdict rounds(Peaks step, int most) throws IOException, InterruptedException {
    // A slice's bursts are judged by their tail alone, and its steady rates by the backlog too.
    boolean lasts = !plan.slice() || step.idleSeconds() == 0;
    Reruns reruns = new Reruns(step.rounds());
    ReplicaSamples samples = ReplicaSamples.NONE;
    RateVerdict backlog = RateVerdict.UNPROVEN;
    int done = 0;
    while (done < step.rounds() || (done < most && backlog != RateVerdict.HELD)) {
      int number = counted.getOrDefault(step, 0) + 1;
      PeakStep.Watched watched = watch(step, step.round(), "", number);
      samples = samples.then(watched.samples());
      BacklogTrend trend = lasts ? samples.trend() : BacklogTrend.UNKNOWN;
      Measurement round = doubted(watched.round()).with(trend.statistics());
      if (!isIntact()) {
        runner.report(round.doubted(List.of("a member has exited")));
        return RateVerdict.FAILED;
      }
      RateVerdict verdict = RateVerdict.of(round.load(), step.limitMillis(), trend);
      if (step.climb() > 1 && verdict.keepsLimit()) {
        // A late generator and stolen CPU only add latency, so the limit was kept in spite of them.
        round = round.with(round.load().forgivingLateness());
      } else if (reruns.replaces(
          round.load(), round.statistics().getOrDefault(Metric.CPU_STOLEN_PERCENT, 0.0))) {
        runner.report(round.withWorkload(round.workload() + Loads.DROPPED));
        continue;
      }
      runner.report(round);
      counted.put(step, number);
      done++;
      if (step.climb() > 1 && !verdict.keepsLimit()) {
        return verdict;
      }
      boolean told = !lasts || cluster.system() instanceof SilkSystem;
      boolean enough = done >= plan.peerRounds(step);
      backlog = told || enough ? trend.verdict() : RateVerdict.UNPROVEN;
    }
    return backlog;
  }

  private PeakStep.Watched watch(Peaks step, PeakPeriod period, String suffix, int number)
      throws IOException, InterruptedException {
    return new PeakStep(plan, step, period, pass + suffix, number).watch(cluster);
  }

  /** With the reasons why its statistics must not be quoted. */
  private Measurement doubted(Measurement round) {
    List<String> doubts = new ArrayList<>();
    if (plan.hardware().scale().memoryBytes() > 0
        && Double.isNaN(round.statistic(Metric.MEMORY_LIMIT_BYTES))) {
      doubts.add("the kernel refused the limit on memory");
    }
    return Reruns.quotable(round, plan.peaks().rounds()).doubted(doubts);
  }
}
