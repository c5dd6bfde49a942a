package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Sampler;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.report.Backlog;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.PeakReport;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The warm-up and the rounds of one system that has its data and its limit. For one thread. */
final class PeakRun implements AutoCloseable {
  /**
   * A follower that has not caught up by the end of a round gets more valley, so much at a time.
   */
  private static final Stretch GRACE = new Stretch(0, 5);

  private static final int MOST_GRACES = 24;

  private final PeakPlan plan;
  private final Bench bench;
  private final Contestant contestant;
  private final Consumer<Measurement> measured;
  private final ScheduledThreads loops;
  private final ScheduledThreads compiler;
  private final @Nullable SilkReplicas replicas;

  /** What one stretch of load found. */
  private record Driven(Measurement round, ReplicaLooks looks) {}

  PeakRun(PeakPlan plan, Site site, Contestant contestant, Consumer<Measurement> measured) {
    this.plan = plan;
    this.bench = site.bench();
    this.contestant = contestant;
    this.measured = measured.andThen(round -> site.bench().note("%s", PeakReport.line(round)));
    this.loops = site.deviceThreads();
    this.compiler =
        site.keepArranged(
            ScheduledThreads.ofCompiler(Path.of("/proc", contestant.generatorPid() + "", "task")));
    this.replicas = contestant.system() instanceof SilkSystem silk ? silk.replicas() : null;
  }

  void all() throws IOException, InterruptedException {
    int part = 0;
    for (Stretch stretch : plan.peaks().warmUp()) {
      measured.accept(drive(stretch, "-warm-up", ++part).round());
    }
    scrape("metrics-warm.txt");
    for (int round = 1; round <= plan.peaks().rounds(); round++) {
      measured.accept(
          plan.fault().isReturn()
              ? withReturn(Objects.requireNonNull(replicas), round)
              : doubted(drive(plan.peaks().round(), "", round), new ArrayList<>()));
    }
    scrape("metrics.txt");
  }

  private void scrape(String file) throws IOException, InterruptedException {
    if (bench.keepsLogs() && contestant.system() instanceof SilkSystem silk) {
      silk.scrape(file);
    }
  }

  /** The follower's absence is a workload of its own, so that the round shows its return alone. */
  private Measurement withReturn(SilkReplicas silk, int round)
      throws IOException, InterruptedException {
    ReplicaLooks before = new ReplicaLooks(List.of(silk.look()));
    String follower = silk.stopFollower();
    measured.accept(drive(plan.peaks().absence(), "-away", round).round());
    silk.resumeFollower();
    Driven back = drive(plan.peaks().afterAbsence(), "", round);
    ReplicaLooks looks = back.looks();
    for (int i = 0; i < MOST_GRACES && Double.isNaN(looks.secondsToCatchUp(follower)); i++) {
      looks = looks.then(drive(GRACE, "-waiting", round).looks());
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
    return doubted(back, doubts).with(Map.of(Metric.CATCH_UP_S, seconds));
  }

  /** With the reasons why its figures must not be quoted. */
  private Measurement doubted(Driven driven, List<String> doubts) {
    Measurement round = ClusterBench.quotable(driven.round(), plan.peaks().rounds());
    if (round.system().equals(SilkVariants.FLOOR) && round.seconds().io().containsKey("l0")) {
      doubts.add("the floor compacted, as an idle tree does: shorten --valley-seconds");
    }
    return round.with(round.load().doubted(doubts));
  }

  private Driven drive(Stretch stretch, String suffix, int number)
      throws IOException, InterruptedException {
    try (var watch = replicas == null ? null : new Sampler<>(1, replicas::look)) {
      Measurement round =
          contestant.drive(
              plan.workload() + suffix,
              number,
              stretch.drive(plan.peaks().rate(), plan.peaks().valleyRate()));
      ReplicaLooks looks =
          watch == null ? ReplicaLooks.NONE : new ReplicaLooks(watch.end(stretch.seconds() + 1));
      Backlog backlog = looks.backlog(stretch);
      return new Driven(
          round
              .with(new Measurement.Watched(looks.traffic(), List.of(), backlog))
              .with(backlog.figures())
              .with(
                  Map.of(
                      Metric.SPACE_AMP, spaceAmplification(),
                      Metric.LEADER_CHANGES, looks.leaderChanges(),
                      Metric.BACKGROUND_BYTES_PER_S, looks.backgroundBytes() / stretch.seconds()))
              .withOption("round", plan.peaks().text())
              .withOption("warm_up_seconds", plan.peaks().warmUpSeconds())
              .withOption("device_threads_run", loops.state())
              .withOption("generator_compiler_threads_run", compiler.state()),
          looks);
    }
  }

  /** Of the fullest device, logs included. Each node has one to itself. */
  private double spaceAmplification() {
    long most = 0;
    for (int member = 0; member < ClusterSystem.MEMBERS; member++) {
      File device = contestant.system().dataDirectory(member).toFile();
      most = Math.max(most, device.getTotalSpace() - device.getFreeSpace());
    }
    return (double) most / plan.prefillBytes();
  }

  @Override
  public void close() {
    if (replicas != null) {
      replicas.close();
    }
  }
}
