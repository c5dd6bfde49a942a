package io.silkkv.ops.bench.features;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.features.FeatureTimes.Time;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The scenario: the systems take turns at each feature and size.
 *
 * @param sizes in multiples of a feature's usual one
 * @param seconds of each door, feature, size and round
 * @param firstPort from which free ones are sought
 */
public record FeaturePlan(
    List<String> systems,
    List<Feature> features,
    List<Double> sizes,
    double seconds,
    int rounds,
    long seed,
    int firstPort) {
  private record Running(Site site, String name, Visitor.Calls visitor) {}

  public Benchmark<?, ?> benchmark() {
    // A backup comes first, because it also has what remains of deleted keys. Loads come last,
    // because compactions follow them.
    List<Feature> order =
        new ArrayList<>(features.stream().filter(Feature.BACKUP::equals).toList());
    Collections.nCopies(rounds, features.stream().filter(each -> !each.isBulk()).toList())
        .forEach(order::addAll);
    order.addAll(features.stream().filter(f -> f.isBulk() && f != Feature.BACKUP).toList());
    List<Step<Running, Time>> steps = new ArrayList<>();
    for (Feature feature : order) {
      for (double times : sizes) {
        int size = (int) Math.ceil(times * feature.usualSize);
        int number = steps.size();
        steps.add((system, round) -> play(system, feature, size, number));
      }
    }
    List<SystemFacts> facts = new ArrayList<>();
    return Benchmark.of(
        Scenario.of(systems, (site, name) -> start(site, name, facts), steps),
        (bench, times) -> new FeatureTimes(facts, times).result());
  }

  private Running start(Site site, String name, List<SystemFacts> facts)
      throws IOException, InterruptedException {
    ClusterSystem system =
        ClusterSystem.of(
            site, name, SilkVariants.of(List.of()), List.of(), List.of(), false, firstPort);
    site.atEnd("the servers of " + name, system::close);
    site.bench().note("starting %s in %s", name, site.directory());
    system.start();
    facts.add(new SystemFacts(name, system.facts()));
    Worker worker =
        site.worker(
            new Worker.Launch(
                name.replaceFirst("-.*", ""),
                system.clientEnvironment(),
                site.directory().resolve(name + "-calls.log"),
                site.bench().progress()),
            Visitor.class,
            Door.of(name),
            system instanceof SilkSystem silk ? List.of(leader(site, silk)) : system.endpoints(),
            system.clientEndpoints().get(0));
    site.atEnd(
        "the commands of process " + worker.pid(),
        () ->
            ProcessHandle.of(worker.pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .forEach(ProcessHandle::destroyForcibly));
    return new Running(site, name, worker.as(Visitor.Calls.class));
  }

  private static String leader(Site site, SilkSystem silk) throws InterruptedException {
    try (AdminClient admin = new AdminClient(silk.endpoints(), Store.PATIENCE)) {
      String id =
          Settling.find(
              "a leader",
              () -> admin.map().leaders().values().stream().findAny(),
              site.bench()::nanos,
              (double) Store.PATIENCE.toSeconds());
      return silk.cluster().spec().address(id);
    }
  }

  private List<Time> play(Running system, Feature feature, int size, int number)
      throws IOException, InterruptedException {
    List<Time> times = new ArrayList<>();
    for (Door door : Door.of(system.name()).stream().filter(feature.doors::contains).toList()) {
      String name = number + "-" + door;
      Path backup = system.site().directory().resolve("backup-" + name);
      var task = new Exercise.Task(feature, size, seed, seconds, name + "/", backup);
      Time time;
      try {
        time = new Time(feature, size, door, system.visitor().millis(door, task), null);
      } catch (OpsException failure) {
        time = new Time(feature, size, door, 0, String.valueOf(failure.getMessage()));
      }
      system.site().bench().note("%s", time.inWords());
      times.add(time);
    }
    return times;
  }
}
