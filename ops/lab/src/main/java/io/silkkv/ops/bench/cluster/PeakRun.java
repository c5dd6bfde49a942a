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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The warm-up and the rounds of one system that has its data and its limit. For one thread. */
final class PeakRun implements AutoCloseable {
  /**
   * A follower that has not caught up by the end of a round gets more valley, so much at a time.
   */
  private static final Stretch GRACE = new Stretch(0, 5);

  private static final int MOST_GRACES = 24;

  private final PeakPlan plan;
  private final String pass;
  private final MemoryBudget memory;
  private final Bench bench;
  private final Contestant contestant;
  private final Consumer<Measurement> measured;
  private final ScheduledThreads loops;
  private final ScheduledThreads compiler;
  private final ScheduledThreads senders;
  private final @Nullable SilkReplicas replicas;

  /** The present step of a climb. */
  private Peaks peaks;

  /** What one stretch of load found. */
  private record Driven(Measurement round, ReplicaLooks looks) {}

  PeakRun(
      PeakPlan plan,
      String pass,
      Site site,
      Contestant contestant,
      MemoryBudget memory,
      Consumer<Measurement> measured) {
    this.plan = plan;
    this.pass = pass;
    this.peaks = plan.peaks();
    this.memory = memory;
    this.bench = site.bench();
    this.contestant = contestant;
    this.measured = measured.andThen(round -> site.bench().note("%s", PeakReport.line(round)));
    this.loops = site.deviceThreads();
    this.compiler = site.keepArranged(ScheduledThreads.ofOptimizer(contestant.generatorTasks()));
    this.senders = site.keepArranged(ScheduledThreads.ofSenders(contestant.generatorTasks()));
    this.replicas = contestant.system() instanceof SilkSystem silk ? silk.replicas() : null;
  }

  /**
   * Runs all rates.
   *
   * @param leastRounds of a rate; more follow while backlog or space rises
   */
  void all(ToIntFunction<Peaks> leastRounds) throws IOException, InterruptedException {
    int part = 0;
    Optional<Stretch> start = peaks.start();
    if (start.isPresent()) {
      // Peers have been running since before the pre-fill.
      measured.accept(
          drive(start.get(), replicas == null ? "-warm-up" : PeakPlan.START, ++part).round());
    }
    for (Stretch stretch : peaks.warmUp()) {
      measured.accept(drive(stretch, "-warm-up", ++part).round());
    }
    scrape("metrics-warm.txt");
    while (holds(leastRounds.applyAsInt(peaks)) && peaks.climb() > 1) {
      peaks = peaks.higher();
    }
    scrape("metrics.txt");
  }

  /** Runs the rounds of the present rate; whether all of them kept the limit of the tail. */
  private boolean holds(int leastRounds) throws IOException, InterruptedException {
    Reruns reruns = new Reruns(peaks.rounds());
    List<Measurement> rounds = new ArrayList<>();
    while (rounds.size() < leastRounds
        || (rounds.size() < peaks.mostRounds() && isRising(rounds))) {
      int number = rounds.size() + 1;
      Measurement round =
          plan.fault().isReturn()
              ? withReturn(Objects.requireNonNull(replicas), number)
              : doubted(drive(peaks.round(), "", number), new ArrayList<>());
      double stolen = round.figures().getOrDefault(Metric.CPU_STOLEN_PERCENT, 0.0);
      if (reruns.replaces(round.load(), stolen)) {
        measured.accept(round.withWorkload(round.workload() + PeakPlan.DROPPED));
        continue;
      }
      measured.accept(round);
      rounds.add(round);
      if (peaks.climb() > 1 && !PeakReport.keepsLimit(round.load())) {
        return false;
      }
    }
    return true;
  }

  /** Whether the backlog or the space in use is not level yet. */
  private static boolean isRising(List<Measurement> rounds) {
    return Backlog.isRising(rounds.stream().map(round -> round.seconds().backlog()).toList())
        || Backlog.endsHigher(
            rounds.stream()
                .map(round -> round.figures().getOrDefault(Metric.SPACE_AMP, Double.NaN))
                .toList());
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
    measured.accept(drive(peaks.absence(), "-away", round).round());
    silk.resumeFollower();
    Driven back = drive(peaks.afterAbsence(), "", round);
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
    Measurement round = ClusterBench.quotable(driven.round(), peaks.rounds());
    if (round.system().equals(SilkVariants.FLOOR) && round.seconds().io().containsKey("l0")) {
      doubts.add("the floor compacted, as an idle tree does: shorten --valley-seconds");
    }
    if (plan.resources().memoryBytes() > 0
        && round.figures().getOrDefault(Metric.MEMORY_LIMIT_BYTES, Double.NaN).isNaN()) {
      doubts.add("the kernel refused the limit of --memory");
    }
    return round.with(round.load().doubted(doubts));
  }

  private Driven drive(Stretch stretch, String suffix, int number)
      throws IOException, InterruptedException {
    try (var limits = memory.enforce();
        var cpu = new Sampler<>(1, CpuTicks::read);
        var watch = replicas == null ? null : new Sampler<>(1, replicas::look)) {
      Measurement round =
          contestant.drive(
              plan.workload(peaks) + pass + suffix,
              number,
              stretch.drive(peaks.rate(), peaks.valleyRate()));
      ReplicaLooks looks =
          watch == null ? ReplicaLooks.NONE : new ReplicaLooks(watch.end(stretch.seconds() + 1));
      List<CpuTicks> ticks = cpu.end(stretch.peakSeconds() + 1);
      long limit = Collections.max(limits.end(1));
      Backlog backlog = looks.backlog(stretch);
      return new Driven(
          round
              .with(new Measurement.Watched(looks.traffic(), List.of(), backlog))
              .with(backlog.figures())
              .with(
                  ticks.get(Math.min(stretch.peakSeconds(), ticks.size() - 1)).since(ticks.get(0)))
              .with(
                  Map.of(
                      Metric.SPACE_AMP,
                      spaceAmplification(),
                      Metric.MEMORY_LIMIT_BYTES,
                      limit == 0 ? Double.NaN : (double) limit,
                      Metric.FOLLOWER_LAG,
                      looks.followerLag(),
                      Metric.LEADER_CHANGES,
                      looks.leaderChanges(),
                      Metric.BACKGROUND_BYTES_PER_S,
                      looks.backgroundBytes() / stretch.seconds()))
              .withOption("round", peaks.text())
              .withOption("warm_up_seconds", peaks.warmUpSeconds())
              .withOption("device_threads_run", loops.state())
              .withOption("generator_sender_threads_run", senders.state())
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
