package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Fault;
import io.silkkv.ops.bench.cluster.Reruns;
import io.silkkv.ops.bench.report.BacklogTrend;
import io.silkkv.ops.bench.report.Hold;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.system.ReplicaLooks;
import io.silkkv.ops.bench.system.SilkReplicas;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.BlockDevice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rounds of one warm system: as many of each rate as its verdict needs. For one thread. */
final class PeakRounds implements Climb.Trials {
  /**
   * A follower that has not caught up by the end of a round gets more valley, so much at a time. So
   * does a system that recovers from a rate.
   */
  private static final Stretch GRACE = new Stretch(0, 5);

  private static final int MOST_GRACES = 24;

  /** The share of the device's limit below which a system in a valley has done its work. */
  private static final double CALM_SHARE = 0.1;

  private final PeakPlan plan;
  private final String pass;
  private final Runner<Contestant, Measurement> runner;

  /** A peer's is replaced when it is broken. */
  private Contestant cluster;

  /** The rounds that count so far, of each rate. */
  private final Map<Peaks, Integer> counted = new HashMap<>();

  PeakRounds(
      PeakPlan plan, String pass, Runner<Contestant, Measurement> runner, Contestant cluster) {
    this.plan = plan;
    this.pass = pass;
    this.runner = runner;
    this.cluster = cluster;
  }

  void search() throws IOException, InterruptedException {
    Peaks first = plan.peaks();
    scrape("metrics-warm.txt");
    if (first.climb() > 1) {
      Optional<Peaks> held =
          plan.slice() ? Climb.throughSlice(first, this) : Climb.from(first, this);
      cluster
          .site()
          .bench()
          .note("%s holds %s", cluster.system().name(), held.map(Peaks::text).orElse("no rate"));
    } else {
      Hold unused = rounds(first, first.mostRounds());
    }
    scrape("metrics.txt");
  }

  @Override
  public Hold sample(Peaks step) throws IOException, InterruptedException {
    Hold hold = rounds(step, step.rounds());
    runner.save();
    return hold;
  }

  @Override
  public Hold prove(Peaks step) throws IOException, InterruptedException {
    // SilkKV must recover by itself.
    if (!recover() && !(cluster.system() instanceof SilkSystem)) {
      replace();
    }
    Hold hold = rounds(step, step.mostRounds());
    runner.save();
    return hold;
  }

  /**
   * Runs short valleys until the disks are calm and the calls quick.
   *
   * @return false if a member has exited, or calls still fail in the last valley
   */
  private boolean recover() throws IOException, InterruptedException {
    List<Path> disks = cluster.system().dataDirectories();
    double calmBytes =
        CALM_SHARE * plan.hardware().devices().limit() * GRACE.seconds() * disks.size();
    Hold hold = Hold.FAILED;
    for (int i = 1; i <= MOST_GRACES && isWhole(); i++) {
      BlockDevice.Traffic before = BlockDevice.traffic(disks);
      Measurement rest = watch(plan.peaks(), GRACE, Loads.REST, i).round();
      runner.report(rest);
      hold = Hold.of(rest.load(), plan.peaks().limitMillis(), BacklogTrend.UNKNOWN);
      if (hold.keepsLimit() && BlockDevice.traffic(disks).since(before).bytes() < calmBytes) {
        break;
      }
      cluster.site().bench().note("  %s has not recovered yet", cluster.system().name());
    }
    return hold != Hold.FAILED && isWhole();
  }

  private boolean isWhole() {
    return cluster.system().exited().isEmpty();
  }

  /** A peer with a full volume or a long stall would fail the lower rates too. */
  private void replace() throws IOException, InterruptedException {
    String name = cluster.system().name();
    cluster.site().bench().note("%s does not recover, and gets a new cluster", name);
    runner.retire(name);
    cluster = runner.system(name);
    for (PeakStep part : plan.warmUp(name, pass)) {
      PeakStep.Watched unused = part.watch(cluster);
    }
    boolean unused = recover();
  }

  /**
   * Runs a rate for its fewest rounds, and on until its backlog is level. A climb's step ends at
   * the limit.
   */
  private Hold rounds(Peaks step, int most) throws IOException, InterruptedException {
    // A slice's bursts are judged by their tail alone, and its steady rates by the backlog too.
    boolean lasts = !plan.slice() || step.valleySeconds() == 0;
    Reruns reruns = new Reruns(step.rounds());
    ReplicaLooks looks = ReplicaLooks.NONE;
    Hold backlog = Hold.UNPROVEN;
    int done = 0;
    while (done < step.rounds() || (done < most && backlog != Hold.HELD)) {
      int number = counted.getOrDefault(step, 0) + 1;
      PeakStep.Watched watched =
          plan.fault().isReturn()
              ? withReturn(step, number)
              : watch(step, step.round(), "", number);
      looks = looks.then(watched.looks());
      BacklogTrend trend = lasts ? looks.trend() : BacklogTrend.UNKNOWN;
      Measurement round = doubted(watched.round()).with(trend.figures());
      if (!isWhole()) {
        runner.report(round.doubted(List.of("a member has exited")));
        return Hold.FAILED;
      }
      Hold hold = Hold.of(round.load(), step.limitMillis(), trend);
      if (step.climb() > 1 && hold.keepsLimit()) {
        // A late generator and stolen CPU only add latency, so the limit was kept in spite of them.
        round = round.with(round.load().forgivingLateness());
      } else if (reruns.replaces(
          round.load(), round.figures().getOrDefault(Metric.CPU_STOLEN_PERCENT, 0.0))) {
        runner.report(round.withWorkload(round.workload() + Loads.DROPPED));
        continue;
      }
      runner.report(round);
      counted.put(step, number);
      done++;
      if (step.climb() > 1 && !hold.keepsLimit()) {
        return hold;
      }
      boolean told = !lasts || cluster.system() instanceof SilkSystem;
      boolean enough = done >= plan.peerRounds(step);
      backlog = told || enough ? trend.hold() : Hold.UNPROVEN;
    }
    return backlog;
  }

  private PeakStep.Watched watch(Peaks step, Stretch stretch, String suffix, int number)
      throws IOException, InterruptedException {
    return new PeakStep(plan, step, stretch, pass + suffix, number).watch(cluster);
  }

  private void scrape(String file) throws IOException, InterruptedException {
    if (cluster.site().bench().keepsLogs() && cluster.system() instanceof SilkSystem silk) {
      silk.scrape(file);
    }
  }

  /** The follower's absence is a workload of its own, so that the round shows its return alone. */
  private PeakStep.Watched withReturn(Peaks step, int round)
      throws IOException, InterruptedException {
    SilkReplicas silk = cluster.replicas();
    ReplicaLooks before = new ReplicaLooks(List.of(silk.look()));
    String follower = silk.stopFollower();
    runner.report(watch(step, step.absence(), Loads.AWAY, round).round());
    silk.resumeFollower();
    PeakStep.Watched back = watch(step, step.afterAbsence(), "", round);
    ReplicaLooks looks = back.looks();
    for (int i = 0; i < MOST_GRACES && Double.isNaN(looks.secondsToCatchUp(follower)); i++) {
      looks = looks.then(watch(step, GRACE, "-waiting", round).looks());
    }
    double seconds = looks.secondsToCatchUp(follower);
    boolean fetched = looks.checkpoints(follower) > before.checkpoints(follower);
    List<String> doubts = new ArrayList<>();
    if (Double.isNaN(seconds)) {
      doubts.add("the follower had not caught up two minutes after the round");
    } else if (fetched && plan.fault() == Fault.CATCH_UP) {
      doubts.add("the follower fetched a checkpoint: the log was not kept");
    } else if (!fetched && plan.fault() == Fault.CHECKPOINT) {
      doubts.add("the follower needed no checkpoint: raise --rate or --peak-seconds");
    }
    return new PeakStep.Watched(
        back.round().doubted(doubts).with(Map.of(Metric.CATCH_UP_S, seconds)), looks);
  }

  /** With the reasons why its figures must not be quoted. */
  private Measurement doubted(Measurement round) {
    List<String> doubts = new ArrayList<>();
    if (round.system().equals(SilkVariants.FLOOR) && round.seconds().io().containsKey("l0")) {
      doubts.add("the floor compacted, as an idle tree does: shorten --valley-seconds");
    }
    if (plan.hardware().scale().memoryBytes() > 0
        && Double.isNaN(round.figure(Metric.MEMORY_LIMIT_BYTES))) {
      doubts.add("the kernel refused the limit of --memory");
    }
    return Reruns.quotable(round, plan.peaks().rounds()).doubted(doubts);
  }
}
