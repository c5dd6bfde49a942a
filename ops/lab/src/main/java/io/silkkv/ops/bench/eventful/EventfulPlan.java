package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.Prefill;
import io.silkkv.ops.bench.cluster.Times;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.ops.bench.system.SilkVariants;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A steady open loop of puts and gets, and one event after another. Each round has new clusters.
 *
 * @param load its keys, values and rate
 * @param bulkBytes of the bulk load; an ingest has half as many
 * @param repeats how often a round has each cheap event
 * @param reruns see {@link Referee}
 */
public record EventfulPlan(
    List<String> systems,
    SilkVariants variants,
    Set<EventKind> events,
    ClusterLoad load,
    long bulkBytes,
    Times times,
    int repeats,
    int reruns) {
  /** Of load before an event. */
  static final double LEAD_SECONDS = 1;

  /** A sample, and what its system ran with. */
  private record Played(Sample sample, SystemFacts facts) {}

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

  public Benchmark<?, ?> benchmark() {
    List<Scenario<LiveCluster, Played>> scenarios = new ArrayList<>();
    for (int round = 1; round <= times.rounds(); round++) {
      for (List<String> together : groups()) {
        for (Rig rig : events.stream().map(EventKind::rig).distinct().toList()) {
          scenarios.add(scenario(together, rig, round));
        }
      }
    }
    return new Benchmark<>(scenarios, EventfulPlan::result, true);
  }

  /**
   * The systems that are up at once and take turns. etcd runs alone, since idle JVMs would raise
   * its tail.
   */
  private Collection<List<String>> groups() {
    return systems.stream()
        .collect(
            Collectors.groupingBy(
                name -> repeats > 1 && SilkVariants.isSilkKv(name) ? SilkVariants.DEFAULTS : name,
                LinkedHashMap::new,
                Collectors.toList()))
        .values();
  }

  private Scenario<LiveCluster, Played> scenario(List<String> together, Rig rig, int round) {
    Hardware hardware =
        switch (rig) {
          case PLAIN, SLOW_CPU -> Hardware.PLAIN;
          case STALLED_DISK, SLOW_DISK -> Hardware.PLAIN.with(Hardware.Devices.roomy(load));
          case CUT_LINKS -> Hardware.PLAIN.behindProxy(Duration.ZERO);
        };
    // With a second group, the follower of a fault might lead that one.
    List<String> splitAt = rig == Rig.PLAIN ? List.of(SilkScript.MIDDLE) : List.of();
    var clusters =
        new ClusterEnvironment(variants, SilkScript.SETTINGS, load, splitAt, Prefill.PUT, hardware);
    // The cheap events are repeated before any other changes the data.
    List<EventKind> schedule = new ArrayList<>();
    for (int repeat = 1; repeat < repeats; repeat++) {
      events.stream().filter(EventKind::isCheap).forEach(schedule::add);
    }
    schedule.addAll(events);
    schedule.removeIf(
        event ->
            event.rig() != rig
                || (!SilkVariants.isSilkKv(together.get(0)) && EtcdScript.LACKS.contains(event)));
    Step<LiveCluster, Played> warmUp =
        (cluster, unused) -> {
          cluster.warmUp(rig);
          return List.of();
        };
    return new Scenario<>(
        "round" + round + (rig == Rig.PLAIN ? "" : "-" + rig.name().toLowerCase(Locale.ROOT)),
        together,
        (site, name) -> new LiveCluster(this, clusters.start(site, name), round),
        List.of(warmUp),
        0,
        List.of(),
        runner -> play(runner, together, schedule));
  }

  private void play(
      Runner<LiveCluster, Played> runner, List<String> together, List<EventKind> schedule)
      throws IOException, InterruptedException {
    List<Referee> referees = new ArrayList<>();
    for (String name : together) {
      SystemFacts facts = runner.system(name).facts();
      referees.add(
          new Referee(
              () -> runner.system(name),
              () -> runner.retire(name),
              reruns,
              sample -> runner.report(new Played(sample, facts))));
    }
    for (EventKind event : schedule) {
      for (Referee referee : referees) {
        referee.play(event);
      }
    }
  }

  private static Result result(Bench bench, List<Played> played) {
    var result =
        new EventfulResult(
            bench.command(),
            MachineFacts.read(null),
            played.stream().map(Played::facts).distinct().toList(),
            played.stream().map(Played::sample).toList());
    return Result.of(result, result.document(), result.isFlawless());
  }
}
