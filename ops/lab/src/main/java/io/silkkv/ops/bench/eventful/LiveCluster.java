package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.cluster.Aftermath;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Event;
import io.silkkv.ops.bench.cluster.Events;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.system.EtcdSystem;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.IOException;
import java.util.List;

/** A cluster with the steady load and the script of its events. For one thread. */
final class LiveCluster implements Referee.Cluster {
  /** Of load before a fault: what the fault is compared with. */
  static final int FAULT_LEAD_SECONDS = 3;

  private static final int LEAST_FAULT_SECONDS = 10;

  /** Of load after an event, at least: a new leader is cold, and a slow log is written late. */
  private static final double TAIL_SECONDS = 2;

  /** Before a fault. Its cluster is new, and compiles for too long to wait until it is idle. */
  private static final double REST_SECONDS = 3;

  private static final double PROBE_SECONDS = 2;

  private final EventfulPlan plan;
  private final Contestant live;
  private final int round;
  private final Cast cast;
  private final Script script;

  LiveCluster(EventfulPlan plan, Contestant live, int round) {
    this.plan = plan;
    this.live = live;
    this.round = round;
    this.cast = new Cast(plan, live);
    this.script =
        live.system() instanceof SilkSystem silk
            ? new SilkScript(cast, silk)
            : new EtcdScript(cast, (EtcdSystem) live.system());
    live.site().atEnd("the clients of " + live.system().name(), script::close);
    live.schedule(
        "generator_sender_threads_run", ScheduledThreads.ofSenders(live.generatorTasks()));
  }

  void warmUp(Rig rig) throws IOException, InterruptedException {
    cast.warmUp(plan.times().warmUpSeconds());
    if (rig == Rig.PLAIN) {
      Aftermath.await(live.system());
    }
  }

  SystemFacts facts() {
    return new SystemFacts(live.system().name(), live.system().facts());
  }

  @Override
  public double probeMillis() throws IOException, InterruptedException {
    LoadResult load = live.drive("calm check", round, steady(PROBE_SECONDS)).load();
    return load.failed() > 0 ? Double.POSITIVE_INFINITY : load.worstMillis(OpFigures::p99);
  }

  @Override
  public Sample play(EventKind kind, int earlier) throws IOException, InterruptedException {
    Settling.pause(kind.isFault() ? REST_SECONDS : 0);
    Bench.Action action = event(kind).prepare(live);
    // What the preparation has logged is not the event's.
    List<SlowLogs.Call> unused = script.slowCalls();
    double lead = kind.isFault() ? FAULT_LEAD_SECONDS : EventfulPlan.LEAD_SECONDS;
    Measurement measured =
        new LoadStep(
                kind.optionName(), steady(plan.seconds()), prepared -> action, lead, TAIL_SECONDS)
            .measure(live, round);
    Sample sample = Sample.of(measured, earlier, script.slowCalls());
    Bench bench = live.site().bench();
    bench.note(
        "  %s took %.1f s: worst p99 %.1f ms, slowest call %.0f ms %s",
        sample.event(),
        sample.seconds(),
        sample.worstP99Millis(),
        sample.slowestMillis(),
        sample.stage());
    measured.load().firstErrors().forEach(error -> bench.note("  FAILED %s", error));
    sample.invalid().forEach(reason -> bench.note("  INVALID: %s", reason));
    if (kind == EventKind.RESTART) {
      cast.warmUp(plan.times().warmUpSeconds() / 2);
    }
    if (!kind.isFault() && kind != EventKind.KILL) {
      Aftermath.await(live.system());
    }
    return sample;
  }

  private Event event(EventKind kind) {
    double seconds = Math.max(LEAST_FAULT_SECONDS, plan.seconds());
    return switch (kind) {
      case CALM -> cluster -> () -> {};
      case RESTART -> Events.ROLLING_RESTART;
      case KILL -> Events.KILL_LEADER;
      case BACKLOG -> cluster -> cast.backlog();
      case NEIGHBOUR -> cluster -> cast.neighbour(cluster.system().name());
      case BACKGROUND -> cluster -> cast.neighbour(SilkVariants.BACKGROUND);
      case STALLED_DISK -> Events.held(Events::stallDisk, true, seconds);
      case SLOW_DISK, SLOW_DISK_FOLLOWER ->
          Events.held(Events::throttleDisk, kind == EventKind.SLOW_DISK, seconds);
      case SLOW_CPU, SLOW_CPU_FOLLOWER ->
          Events.held(Events::starve, kind == EventKind.SLOW_CPU, seconds);
      case CUT_CLIENT -> Events.held(Events::cutClients, true, seconds);
      case CUT_LINK -> Events.held(Events::cutLink, true, seconds);
      default -> cluster -> script.prepare(kind);
    };
  }

  private Drive steady(double seconds) {
    return Drive.steady(ClusterOp.MIXED, plan.load().rate(), seconds);
  }
}
