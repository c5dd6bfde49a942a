package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.Prefill;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.scenario.SystemTurn;
import io.silkkv.ops.bench.system.EtcdSystem;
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
 * The kind of scenario {@code eventful}: a steady open loop of puts and gets, and one event after
 * another. Each round has new clusters.
 *
 * @param seconds for which an event is watched at least
 * @param bulkBytes of the bulk load; an ingest has half as many
 * @param repeats how often a round has each cheap event
 * @param reruns see {@link EventRunner}
 */
public record EventfulPlan(
    List<String> systems,
    SilkVariants variants,
    Set<EventKind> events,
    ClusterLoad load,
    long bulkBytes,
    int rate,
    double seconds,
    double warmUpSeconds,
    int repeats,
    int reruns) {
  /** Of load before an event. */
  static final double LEAD_SECONDS = 1;

  /** A sample, and what its system ran with. */
  private record Played(EventSample sample, SystemFacts facts) {}

  int bulkKeys() {
    return (int) (bulkBytes / load.valueBytes());
  }

  int expiringKeys() {
    return Math.max(1, load.keys() / 2);
  }

  public static Benchmark<?, ?> read(ScenarioFile file) {
    SilkVariants variants = SilkVariants.read(file);
    List<String> systems = variants.systems(file, EtcdSystem.NAMES);
    if (systems.contains(SilkVariants.TLS) || systems.contains(SilkVariants.RESP)) {
      throw ScenarioFile.refused(
          "silkkv-tls and silkkv-resp take no events: leave them out of the systems");
    }
    ClusterLoad load = ClusterLoad.read(file, 1, null);
    return new EventfulPlan(
            systems,
            variants,
            EventKind.chosen(
                file.list(
                    "events",
                    1,
                    name -> Choice.of("event", name, ScenarioFile.names(EventKind.class)))),
            load,
            file.bytes("bulk", load.valueBytes(), (long) load.valueBytes() * ClusterLoad.MAX_KEYS),
            file.count("rate", 1, 10_000_000),
            file.seconds("seconds", 1),
            file.seconds("warm-up-seconds", 0),
            file.count("repeats", 1, 100),
            file.count("reruns", 0, 100))
        .benchmark(file.count("rounds", 1, 100));
  }

  private Benchmark<?, ?> benchmark(int rounds) {
    List<Scenario<EventCluster, Played>> scenarios = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      for (List<String> together : groups()) {
        for (ClusterSetup setup : events.stream().map(EventKind::setup).distinct().toList()) {
          scenarios.add(scenario(together, setup, round));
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

  private Scenario<EventCluster, Played> scenario(
      List<String> together, ClusterSetup setup, int round) {
    Hardware hardware =
        switch (setup) {
          case PLAIN, SLOW_CPU -> Hardware.PLAIN;
          case SLOW_DISK -> Hardware.PLAIN.with(Hardware.Devices.ample(load));
          case CUT_LINKS -> Hardware.PLAIN.behindProxy(Duration.ZERO);
        };
    // With a second group, the follower of a fault might lead that one.
    List<String> splitAt = setup == ClusterSetup.PLAIN ? List.of(SilkScript.MIDDLE) : List.of();
    var clusters =
        new ClusterEnvironment(variants, SilkScript.SETTINGS, load, splitAt, Prefill.PUT, hardware);
    // The cheap events are repeated before any other changes the data.
    List<EventKind> schedule = new ArrayList<>();
    for (int repeat = 1; repeat < repeats; repeat++) {
      events.stream().filter(EventKind::isCheap).forEach(schedule::add);
    }
    schedule.addAll(events);
    schedule.removeIf(event ->
        event.setup() != setup
            || (!SilkVariants.isSilkKv(together.get(0)) && EtcdScript.LACKS.contains(event)));
    SystemTurn<EventCluster, Played> warmUp =
        (cluster, _) -> {
          cluster.warmUp(setup);
          return List.of();
        };
    return new Scenario<>(
        "round"
            + round
            + (setup == ClusterSetup.PLAIN ? "" : "-" + setup.name().toLowerCase(Locale.ROOT)),
        together,
        (testbed, name) -> new EventCluster(this, clusters.start(testbed, name), round),
        List.of(warmUp),
        0,
        List.of(),
        runner -> play(runner, together, schedule));
  }

  private void play(
      Runner<EventCluster, Played> runner, List<String> together, List<EventKind> schedule)
      throws IOException, InterruptedException {
    List<EventRunner> players = new ArrayList<>();
    for (String name : together) {
      SystemFacts facts = runner.system(name).facts();
      players.add(
          new EventRunner(
              () -> runner.system(name),
              () -> runner.retire(name),
              reruns,
              sample -> runner.report(new Played(sample, facts))));
    }
    for (EventKind event : schedule) {
      for (EventRunner player : players) {
        player.play(event);
      }
    }
  }

  private static Result result(Bench bench, List<Played> played) {
    var result =
        new EventfulResult(
            bench.command(),
            MachineFacts.read(0),
            played.stream().map(Played::facts).distinct().toList(),
            played.stream().map(Played::sample).toList());
    return Result.of(result, result.document(), result.systems(), result.isFlawless());
  }
}
