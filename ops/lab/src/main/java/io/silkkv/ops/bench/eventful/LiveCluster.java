package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.cluster.Aftermath;
import io.silkkv.ops.bench.cluster.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.cluster.ClusterSystem;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Drive;
import io.silkkv.ops.bench.cluster.EtcdSystem;
import io.silkkv.ops.bench.cluster.SilkSystem;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The servers of one system, with the steady load and the script of their events. For one thread.
 */
final class LiveCluster implements Referee.Cluster {
  /** Of load after an event, at least: a new leader is cold, and a slow log is written late. */
  private static final double TAIL_SECONDS = 2;

  /** Before a fault. Its cluster is new, and compiles for too long to wait until it is idle. */
  private static final double REST_SECONDS = 3;

  private static final double PROBE_SECONDS = 2;

  private final EventfulBench plan;
  private final Site site;
  private final int round;
  private final Contestant live;
  private final Cast cast;
  private final Script script;
  private final Faults faults;
  private final ScheduledThreads senders;

  /** Starts, fills and warms up the servers, and owns the site from then on. */
  LiveCluster(EventfulBench plan, Rig rig, Site site, String name, int round)
      throws IOException, InterruptedException {
    this.plan = plan;
    this.site = site;
    this.round = round;
    List<String> settings =
        Stream.concat(SilkScript.SETTINGS.stream(), plan.variants().settings(name).stream())
            .toList();
    // With a second group, the follower of a fault might lead that one.
    List<String> splitAt = rig == Rig.PLAIN ? List.of(SilkScript.MIDDLE) : List.of();
    ClusterSystem system = ClusterSystem.of(site, name, plan.variants(), settings, splitAt);
    this.faults = new Faults(plan, rig, site, system);
    this.live = new Contestant(site, system, plan.load());
    this.senders = ScheduledThreads.ofSenders(live.generatorTasks());
    this.cast = new Cast(plan, site, live);
    this.script =
        system instanceof SilkSystem silk
            ? new SilkScript(cast, silk)
            : new EtcdScript(cast, (EtcdSystem) system);
    site.atEnd("the clients of " + name, script::close);
    live.fill();
    cast.warmUp(plan.times().warmUpSeconds());
    if (rig == Rig.PLAIN) {
      Aftermath.await(system);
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
  public Sample play(Event event, int earlier) throws IOException, InterruptedException {
    if (event.isFault()) {
      Settling.pause(REST_SECONDS);
      return watch(event, earlier, faults.prepare(event, cast.leader()));
    }
    Sample sample = watch(event, earlier, script.prepare(event));
    if (event == Event.RESTART) {
      cast.warmUp(plan.times().warmUpSeconds() / 2);
    }
    if (event != Event.KILL) {
      Aftermath.await(live.system());
    }
    return sample;
  }

  private Sample watch(Event event, int earlier, Bench.Action action)
      throws IOException, InterruptedException {
    Bench bench = site.bench();
    List<SlowLogs.Call> unused = script.slowCalls();
    double[] took = {0};
    Measurement measured =
        live.drive(
            event.optionName(),
            round,
            steady(plan.seconds()),
            () -> {
              leadIn(event.isFault() ? Faults.LEAD_SECONDS : EventfulBench.LEAD_SECONDS);
              long began = bench.nanos();
              action.run();
              took[0] = bench.secondsSince(began);
              Settling.pause(TAIL_SECONDS);
            });
    Sample sample = Sample.of(measured, earlier, took[0], script.slowCalls());
    bench.note(
        "  %s took %.1f s: worst p99 %.1f ms, slowest call %.0f ms %s",
        sample.event(), took[0], sample.worstP99Millis(), sample.slowestMillis(), sample.stage());
    measured.load().firstErrors().forEach(error -> bench.note("  FAILED %s", error));
    sample.invalid().forEach(reason -> bench.note("  INVALID: %s", reason));
    return sample;
  }

  /** Lets the load run before an event, and raises the priority of its new sender thread. */
  private void leadIn(double seconds) throws IOException, InterruptedException {
    long began = site.bench().nanos();
    // Twice, because the thread may start late.
    for (double pause : List.of(0.05, 0.3)) {
      Settling.pause(pause);
      senders.arrange();
    }
    Settling.pause(seconds - site.bench().secondsSince(began));
  }

  private Drive steady(double seconds) {
    return Drive.steady(ClusterOp.MIXED, plan.load().rate(), seconds);
  }

  @Override
  public void close() {
    site.close();
  }
}
