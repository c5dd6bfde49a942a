package io.silkkv.ops.bench.features;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.features.FeatureTimes.Time;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.scenario.SystemTurn;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The kind of scenario {@code features}: the systems take turns at each feature and size.
 *
 * @param sizes in multiples of a feature's usual one
 * @param seconds of each API, feature, size and round
 */
public record FeaturePlan(
    SilkVariants variants,
    List<String> systems,
    List<Feature> features,
    List<Double> sizes,
    double seconds,
    int rounds,
    long seed) {
  private record Running(Testbed testbed, String name, FeatureWorker.Calls calls) {}

  public static Benchmark<?, ?> read(ScenarioFile file) {
    Map<String, String> servers =
        new TreeMap<>(
            Map.of(SilkVariants.DEFAULTS, SilkVariants.RESP, "etcd", "etcd", "redis", "redis"));
    return new FeaturePlan(
            SilkVariants.read(file),
            file.list("systems", 1, name -> Choice.of("system", name, servers)),
            file.list(
                "features",
                1,
                name -> Choice.of("feature", name, ScenarioFile.names(Feature.class))),
            file.list(
                "sizes",
                1,
                times -> ScenarioFile.within("sizes", Double.valueOf(times), 0.01, 100)),
            file.seconds("seconds", 0),
            file.count("rounds", 1, 100),
            file.count("seed", 0, Integer.MAX_VALUE))
        .benchmark();
  }

  private Benchmark<?, ?> benchmark() {
    // A backup comes first, because it also has what remains of deleted keys. Loads come last,
    // because compactions follow them.
    List<Feature> order =
        new ArrayList<>(features.stream().filter(Feature.BACKUP::equals).toList());
    Collections.nCopies(rounds, features.stream().filter(each -> !each.isBulk()).toList())
        .forEach(order::addAll);
    order.addAll(features.stream().filter(f -> f.isBulk() && f != Feature.BACKUP).toList());
    List<SystemTurn<Running, Time>> steps = new ArrayList<>();
    for (Feature feature : order) {
      for (double times : sizes) {
        int size = (int) Math.ceil(times * feature.usualSize);
        int number = steps.size();
        steps.add((system, round) -> play(system, feature, size, number));
      }
    }
    List<SystemFacts> facts = new ArrayList<>();
    return Benchmark.of(
        Scenario.of(systems, (testbed, name) -> start(testbed, name, facts), steps),
        (bench, times) -> new FeatureTimes(facts, times).result());
  }

  private Running start(Testbed testbed, String name, List<SystemFacts> facts)
      throws IOException, InterruptedException {
    ClusterSystem system =
        ClusterSystem.of(testbed, name, variants, variants.settings(name), List.of(), false);
    testbed.atEnd("the servers of " + name, system::close);
    testbed.bench().note("starting %s in %s", name, testbed.directory());
    system.start();
    facts.add(new SystemFacts(name, system.facts()));
    Worker worker =
        testbed.worker(
            new Worker.Launch(
                name.replaceFirst("-.*", ""),
                system.clientEnvironment(),
                testbed.directory().resolve(name + "-calls.log"),
                testbed.bench().progress()),
            FeatureWorker.class,
            Api.of(name),
            system instanceof SilkSystem silk ? List.of(leader(testbed, silk)) : system.endpoints(),
            system.clientEndpoints().get(0));
    testbed.atEnd(
        "the commands of process " + worker.pid(),
        () ->
            ProcessHandle.of(worker.pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .forEach(ProcessHandle::destroyForcibly));
    return new Running(testbed, name, worker.as(FeatureWorker.Calls.class));
  }

  private static String leader(Testbed testbed, SilkSystem silk) throws InterruptedException {
    try (AdminClient admin = new AdminClient(silk.endpoints(), Store.TIMEOUT)) {
      String id =
          Polling.find(
              "a leader",
              () -> admin.map().leaders().values().stream().findAny(),
              testbed.bench()::nanos,
              (double) Store.TIMEOUT.toSeconds());
      return silk.cluster().spec().address(id);
    }
  }

  private List<Time> play(Running system, Feature feature, int size, int number)
      throws IOException, InterruptedException {
    List<Time> times = new ArrayList<>();
    for (Api api : Api.of(system.name()).stream().filter(feature.apis::contains).toList()) {
      String name = number + "-" + api;
      Path backup = system.testbed().directory().resolve("backup-" + name);
      var task = new FeatureRun.Task(feature, size, seed, seconds, name + "/", backup);
      Time time;
      try {
        time = new Time(feature, size, api, system.calls().millis(api, task), null);
      } catch (OpsException failure) {
        time = new Time(feature, size, api, 0, String.valueOf(failure.getMessage()));
      }
      system.testbed().bench().note("%s", time.inWords());
      times.add(time);
    }
    return times;
  }
}
