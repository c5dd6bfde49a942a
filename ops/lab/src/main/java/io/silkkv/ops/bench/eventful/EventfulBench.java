package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.cluster.Aftermath;
import io.silkkv.ops.bench.cluster.ClusterBench;
import io.silkkv.ops.bench.cluster.ClusterLoad;
import io.silkkv.ops.bench.cluster.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.cluster.ClusterSystem;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Drive;
import io.silkkv.ops.bench.cluster.EtcdSystem;
import io.silkkv.ops.bench.cluster.SilkSystem;
import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A steady open loop of puts and gets, and one event after another. Each round has a new cluster of
 * each system in turn.
 *
 * @param load its keys, values and rate
 * @param bulkBytes of the bulk load; an ingest has half as many
 */
public record EventfulBench(
    List<String> systems,
    SilkVariants variants,
    Set<Event> events,
    ClusterLoad load,
    long bulkBytes,
    ClusterBench.Times times)
    implements Benchmark {
  /** Of load before an event. */
  static final double LEAD_SECONDS = 1;

  /** Of load after it, at least: a new leader is cold, and a slow log is written late. */
  private static final double TAIL_SECONDS = 2;

  /** The least time for which an event is watched. */
  double seconds() {
    return times.seconds();
  }

  int bulkKeys() {
    return (int) (bulkBytes / load.valueBytes());
  }

  int expiringKeys() {
    return Math.max(1, load.keys() / 2);
  }

  @Override
  public Verdict run(Bench bench) throws IOException, InterruptedException {
    List<Sample> samples = new ArrayList<>();
    EventfulResult result = new EventfulResult(bench.command(), MachineFacts.read(null), samples);
    for (int round = 1; round <= times.rounds(); round++) {
      for (String system : systems) {
        int number = round;
        bench.attempt(system + " " + round, () -> play(bench, system, number, samples::add));
        bench.writeJson(result);
        bench.writePage(result::page);
      }
    }
    return new Verdict(result.text(), result.isFlawless());
  }

  private void play(Bench bench, String name, int round, Consumer<Sample> samples)
      throws IOException, InterruptedException {
    try (Site site = bench.siteNamed("round" + round)) {
      List<String> settings =
          Stream.concat(SilkScript.SETTINGS.stream(), variants.settings(name).stream()).toList();
      ClusterSystem system =
          ClusterSystem.of(site, name, variants, settings, List.of(SilkScript.MIDDLE));
      Contestant live = new Contestant(site, system, load);
      Cast cast = new Cast(this, site, live);
      try (Script script =
          system instanceof SilkSystem silk
              ? new SilkScript(cast, silk)
              : new EtcdScript(cast, (EtcdSystem) system)) {
        live.fill();
        cast.warmUp(times.warmUpSeconds());
        for (Event event : events) {
          Aftermath.await(system);
          Optional<Bench.Action> action = script.prepare(event);
          if (action.isPresent()) {
            samples.accept(watch(bench, live, script, event, round, action.get()));
          }
          if (event == Event.RESTART) {
            cast.warmUp(times.warmUpSeconds() / 2);
          }
        }
      }
    }
  }

  private Sample watch(
      Bench bench, Contestant live, Script script, Event event, int round, Bench.Action action)
      throws IOException, InterruptedException {
    List<SlowLogs.Call> unused = script.slowCalls();
    double[] took = {0};
    Measurement measured =
        live.drive(
            event.optionName(),
            round,
            Drive.steady(ClusterOp.MIXED, load.rate(), seconds()),
            () -> {
              Settling.pause(LEAD_SECONDS);
              long began = bench.nanos();
              action.run();
              took[0] = bench.secondsSince(began);
              Settling.pause(TAIL_SECONDS);
            });
    Sample sample = Sample.of(measured, took[0], script.slowCalls());
    bench.note(
        "  %s took %.1f s: worst p99 %.1f ms, slowest call %.0f ms %s",
        sample.event(), took[0], sample.worstP99Millis(), sample.slowestMillis(), sample.stage());
    measured.load().firstErrors().forEach(error -> bench.note("  FAILED %s", error));
    return sample;
  }
}
