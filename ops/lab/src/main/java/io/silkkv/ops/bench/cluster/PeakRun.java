package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.load.figures.Measurement;
import io.silkkv.ops.bench.report.PeakRound;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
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
  private final ClusterSystem system;
  private final WorkerProcess worker;
  private final ScheduledThreads loops;
  private final ScheduledThreads compiler;
  private final RunProgress progress;
  private final SortedMap<String, String> facts;
  private final @Nullable SilkReplicas replicas;

  /** What one stretch of load found. */
  private record Driven(
      Stretch stretch, RoundAnswer answer, ServerFigures used, ReplicaLooks looks) {}

  /**
   * @param loops the threads behind the devices
   */
  PeakRun(
      PeakPlan plan,
      ClusterSystem system,
      WorkerProcess worker,
      ScheduledThreads loops,
      RunProgress progress) {
    this.plan = plan;
    this.system = system;
    this.worker = worker;
    this.loops = loops;
    this.compiler = ScheduledThreads.ofCompiler(Path.of("/proc", worker.pid() + "", "task"));
    this.progress = progress;
    this.facts = system.facts();
    this.replicas = system instanceof SilkSystem silk ? silk.replicas() : null;
  }

  /**
   * @param scrape whether SilkKV's nodes leave their metrics beside their logs, after the warm-up
   *     and at the end
   */
  void all(Consumer<PeakRound> measured, boolean scrape) throws IOException, InterruptedException {
    Consumer<PeakRound> told = measured.andThen(round -> progress.note(round.text()));
    arrangeThreads();
    int part = 0;
    for (Stretch stretch : plan.peaks().warmUp()) {
      told.accept(round(drive(stretch, "warm-up"), "-warm-up", ++part, Double.NaN, List.of()));
    }
    scrape(scrape, "metrics-warm.txt");
    for (int round = 1; round <= plan.peaks().rounds(); round++) {
      if (plan.fault().isReturn()) {
        withReturn(Objects.requireNonNull(replicas), round, told);
      } else {
        Driven driven = drive(plan.peaks().round(), "round " + round);
        told.accept(round(driven, "", round, Double.NaN, doubts(driven)));
      }
    }
    scrape(scrape, "metrics.txt");
  }

  private void scrape(boolean wanted, String file) throws IOException, InterruptedException {
    if (wanted && system instanceof SilkSystem silk) {
      silk.scrape(file);
    }
  }

  /** The follower's absence is a workload of its own, so that the round shows its return alone. */
  private void withReturn(SilkReplicas silk, int round, Consumer<PeakRound> told)
      throws IOException, InterruptedException {
    ReplicaLooks before = new ReplicaLooks(List.of(silk.look()));
    String follower = silk.stopFollower();
    Driven away = drive(plan.peaks().absence(), "round " + round + " without " + follower);
    told.accept(round(away, "-away", round, Double.NaN, List.of()));
    silk.resumeFollower();
    Driven back = drive(plan.peaks().afterAbsence(), "round " + round + " with " + follower);
    ReplicaLooks looks = back.looks();
    for (int i = 0; i < MOST_GRACES && Double.isNaN(looks.secondsToCatchUp(follower)); i++) {
      looks = looks.then(drive(GRACE, "waiting for " + follower).looks());
    }
    double seconds = looks.secondsToCatchUp(follower);
    boolean fetched = looks.checkpoints(follower) > before.checkpoints(follower);
    List<String> doubts = doubts(back);
    if (Double.isNaN(seconds)) {
      doubts.add("the follower had not caught up two minutes after the round");
    } else if (fetched && plan.fault() == Fault.CATCH_UP) {
      doubts.add("the follower fetched a checkpoint: the log was not kept");
    } else if (!fetched && plan.fault() == Fault.CHECKPOINT) {
      doubts.add("the follower needed no checkpoint: raise --rate or --peak-seconds");
    }
    told.accept(round(back, "", round, seconds, doubts));
  }

  /** Why the figures of a round must not be quoted. */
  private List<String> doubts(Driven driven) {
    List<String> doubts = new ArrayList<>();
    if (plan.peaks().rounds() < ClusterBench.ROUNDS_TO_QUOTE) {
      doubts.add("fewer than " + ClusterBench.ROUNDS_TO_QUOTE + " rounds");
    }
    if (system.name().equals(SilkVariants.FLOOR) && driven.looks().traffic().containsKey("l0")) {
      doubts.add("the floor compacted, as an idle tree does: shorten --valley-seconds");
    }
    return doubts;
  }

  private Driven drive(Stretch stretch, String what) throws IOException {
    ServerFigures before = ServerFigures.read(system.pids());
    progress.begin(system.name() + " " + what, stretch.seconds(), true);
    try (ReplicaWatch watch = replicas == null ? null : new ReplicaWatch(replicas::look)) {
      RoundAnswer answer = worker.peak(stretch, plan.peaks().valleyRate(), this::heard);
      ReplicaLooks looks = watch == null ? ReplicaLooks.NONE : watch.end(stretch.seconds());
      return new Driven(stretch, answer, ServerFigures.read(system.pids()).since(before), looks);
    } finally {
      progress.end();
    }
  }

  private void heard(Progress now) {
    progress.progress(now);
    try {
      arrangeThreads();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The kernel and the generator's JVM start new ones when they need them. */
  private void arrangeThreads() throws IOException, InterruptedException {
    loops.arrange();
    compiler.arrange();
  }

  private PeakRound round(
      Driven driven, String suffix, int round, double catchUpSeconds, List<String> doubts) {
    SortedMap<String, String> options = new TreeMap<>(facts);
    options.putAll(driven.answer().facts());
    options.put("keys", String.valueOf(plan.load().keys()));
    options.put("round", plan.peaks().text());
    options.put("warm_up_seconds", String.valueOf(plan.peaks().warmUpSeconds()));
    options.put("device_threads_run", loops.state());
    options.put("generator_compiler_threads_run", compiler.state());
    return new PeakRound(
        new Measurement(
            system.name(),
            plan.workload() + suffix,
            round,
            driven.answer().load().doubted(doubts),
            driven.used().process(),
            driven.used().storage(driven.answer().load(), plan.valueBytes(), spaceAmplification()),
            options,
            driven.looks().traffic(),
            List.of()),
        driven.looks().backlog(driven.stretch()),
        driven.looks().leaderChanges(),
        catchUpSeconds);
  }

  /** Of the fullest device, logs included. Each node has one to itself. */
  private double spaceAmplification() {
    long most = 0;
    for (int member = 0; member < ClusterSystem.MEMBERS; member++) {
      File device = system.dataDirectory(member).toFile();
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
