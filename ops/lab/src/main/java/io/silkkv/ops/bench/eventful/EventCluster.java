package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.Event;
import io.silkkv.ops.bench.cluster.Events;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.cluster.Quiescence;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.system.EtcdSystem;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.IOException;

/** A cluster with the steady load and the script of its events. For one thread. */
final class EventCluster implements EventRunner.Cluster {
  /** Of load before a fault: what the fault is compared with. */
  static final int FAULT_LEAD_SECONDS = 3;

  private static final int MIN_FAULT_SECONDS = 10;

  /** Of load after an event, at least: a new leader is cold. */
  private static final double TAIL_SECONDS = 2;

  /** Before a fault. Its cluster is new, and compiles for too long to wait until it is idle. */
  private static final double REST_SECONDS = 3;

  private static final double PROBE_SECONDS = 2;

  private final EventfulPlan plan;
  private final BenchCluster live;
  private final int round;
  private final EventClients clients;
  private final EventScript script;

  EventCluster(EventfulPlan plan, BenchCluster live, int round) {
    this.plan = plan;
    this.live = live;
    this.round = round;
    this.clients = new EventClients(plan, live);
    this.script =
        live.system() instanceof SilkSystem silk
            ? new SilkScript(clients, silk)
            : new EtcdScript(clients, (EtcdSystem) live.system());
    live.testbed().atEnd("the clients of " + live.system().name(), script::close);
    live.schedule(
        "generator_sender_threads_run", ScheduledThreads.ofSenders(live.generatorTasks()));
  }

  void warmUp(ClusterSetup setup) throws IOException, InterruptedException {
    live.warmUp(plan.warmUpSeconds());
    if (setup == ClusterSetup.PLAIN) {
      Quiescence.await(live.system());
    }
  }

  SystemFacts facts() {
    return new SystemFacts(live.system().name(), live.system().facts());
  }

  @Override
  public double probeMillis() throws IOException, InterruptedException {
    LoadResult load = live.drive("calm check", round, steady(PROBE_SECONDS)).load();
    return load.failed() > 0 ? Double.POSITIVE_INFINITY : load.worstMillis(OpStatistics::p99);
  }

  @Override
  public EventSample play(EventKind kind, int earlier) throws IOException, InterruptedException {
    Polling.pause(kind.isFault() ? REST_SECONDS : 0);
    Bench.Action action = event(kind).prepare(live);
    double lead = kind.isFault() ? FAULT_LEAD_SECONDS : EventfulPlan.LEAD_SECONDS;
    Measurement measured =
        new LoadStep(
                kind.optionName(), steady(plan.seconds()), prepared -> action, lead, TAIL_SECONDS)
            .measure(live, round);
    EventSample sample = EventSample.of(measured, earlier);
    Bench bench = live.testbed().bench();
    bench.note(
        "  %s took %.1f s: worst p99 %.1f ms, slowest call %.0f ms",
        sample.event(), sample.seconds(), sample.worstP99Millis(), sample.slowestMillis());
    measured.load().firstErrors().forEach(error -> bench.note("  FAILED %s", error));
    sample.invalid().forEach(reason -> bench.note("  INVALID: %s", reason));
    if (kind == EventKind.RESTART) {
      live.warmUp(plan.warmUpSeconds() / 2);
    }
    if (!kind.isFault()) {
      Quiescence.await(live.system());
    }
    return sample;
  }

  private Event event(EventKind kind) {
    double seconds = Math.max(MIN_FAULT_SECONDS, plan.seconds());
    return switch (kind) {
      case CALM -> cluster -> () -> {};
      case RESTART -> Events.ROLLING_RESTART;

      case BACKLOG -> cluster -> clients.backlog();
      case NEIGHBOUR -> cluster -> clients.neighbour(cluster.system().name());
      case BACKGROUND -> cluster -> clients.neighbour(SilkVariants.BACKGROUND);

      case SLOW_DISK, SLOW_DISK_FOLLOWER ->
          Events.held(Events::throttleDisk, kind == EventKind.SLOW_DISK, seconds);
      case SLOW_CPU, SLOW_CPU_FOLLOWER ->
          Events.held(Events::starve, kind == EventKind.SLOW_CPU, seconds);

      case CUT_LINK -> Events.held(Events::cutLink, true, seconds);
      default -> cluster -> script.prepare(kind);
    };
  }

  private Drive steady(double seconds) {
    return Drive.steady(ClusterOp.MIXED, plan.rate(), seconds);
  }
}
