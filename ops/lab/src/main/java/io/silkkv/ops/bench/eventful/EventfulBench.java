package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.cluster.ClusterBench;
import io.silkkv.ops.bench.cluster.ClusterLoad;
import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.report.MachineFacts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A steady open loop of puts and gets, and one event after another. Each round has new clusters.
 *
 * @param load its keys, values and rate
 * @param bulkBytes of the bulk load; an ingest has half as many
 * @param repeats how often a round has each cheap event
 * @param reruns see {@link Referee}
 */
public record EventfulBench(
    List<String> systems,
    SilkVariants variants,
    Set<Event> events,
    ClusterLoad load,
    long bulkBytes,
    ClusterBench.Times times,
    int repeats,
    int reruns)
    implements Benchmark {
  /** Of load before an event. */
  static final double LEAD_SECONDS = 1;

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
    EventfulResult result =
        new EventfulResult(
            bench.command(), MachineFacts.read(null), new LinkedHashSet<>(), new ArrayList<>());
    for (int round = 1; round <= times.rounds(); round++) {
      for (List<String> together : groups()) {
        for (Rig rig : events.stream().map(Event::rig).distinct().toList()) {
          int number = round;
          bench.attempt(
              String.join(",", together) + " " + round,
              () -> play(bench, together, rig, number, result));
          bench.writeJson(result);
          bench.writePage(result::page);
        }
      }
    }
    return new Verdict(result.text(), result.isFlawless());
  }

  /**
   * The systems that are up at once and take turns. etcd runs alone, since idle JVMs would raise
   * its tail.
   */
  private List<List<String>> groups() {
    Map<String, List<String>> groups = new LinkedHashMap<>();
    for (String name : systems) {
      String key = repeats > 1 && SilkVariants.isSilkKv(name) ? SilkVariants.DEFAULTS : name;
      groups.computeIfAbsent(key, unused -> new ArrayList<>()).add(name);
    }
    return List.copyOf(groups.values());
  }

  /** The events of a round. The cheap ones are repeated before any other changes the data. */
  private List<Event> schedule(Rig rig) {
    List<Event> schedule = new ArrayList<>();
    for (int repeat = 1; repeat < repeats; repeat++) {
      events.stream().filter(Event::isCheap).forEach(schedule::add);
    }
    schedule.addAll(events);
    return schedule.stream().filter(event -> event.rig() == rig).toList();
  }

  private void play(Bench bench, List<String> together, Rig rig, int round, EventfulResult result)
      throws IOException, InterruptedException {
    String directory =
        "round" + round + (rig == Rig.PLAIN ? "" : "-" + rig.name().toLowerCase(Locale.ROOT));
    List<Site> sites = new ArrayList<>();
    List<Referee> referees = new ArrayList<>();
    for (String name : together) {
      Referee.Starter starter =
          () -> {
            Site site = bench.siteNamed(directory + (sites.isEmpty() ? "" : "-" + sites.size()));
            sites.add(site);
            LiveCluster cluster = new LiveCluster(this, rig, site, name, round);
            result.systems().add(cluster.facts());
            return cluster;
          };
      referees.add(new Referee(starter, reruns, result.samples()::add));
    }
    try {
      for (Event event : schedule(rig)) {
        if (SilkVariants.isSilkKv(together.get(0)) || !EtcdScript.LACKS.contains(event)) {
          for (Referee referee : referees) {
            referee.play(event);
          }
        }
      }
    } finally {
      sites.forEach(Site::close);
    }
  }
}
