package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.cluster.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Sampler;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ResultTable;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.report.ShardCost;
import io.silkkv.ops.bench.report.SmallBesideLarge;
import io.silkkv.ops.device.Commands;
import io.silkkv.ops.network.Delays;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The same load against several systems, three server processes each, in one run on one machine.
 * All of them are up all the time and warm; only one is under load at a time, and they take turns,
 * so that all meet the same moods of the machine.
 *
 * @param systems names out of the variants and {@link ClusterSystem#PEERS}
 * @param moreShards each adds a system: SilkKV with its defaults and so many shards
 * @param ops each is measured on its own, one after the other
 * @param inFlight each operation is measured with each of them; none is more than the load's
 * @param roundTrips between the servers of each system, in turns; none for no proxy
 * @param stages whether to report the {@link StageCosts} of SilkKV
 */
public record ClusterBench(
    List<String> systems,
    SilkVariants variants,
    List<Integer> moreShards,
    List<ClusterOp> ops,
    List<Integer> inFlight,
    ClusterLoad load,
    Fault fault,
    Times times,
    List<Duration> roundTrips,
    boolean stages)
    implements Benchmark {
  /** Fewer rounds tell nothing about the range. */
  static final int ROUNDS_TO_QUOTE = 3;

  /**
   * Keeps a system busy; an open loop may have thousands, which would be a flood without a rate.
   */
  private static final int MOST_IN_WARM_UP = 64;

  /** The kernel counts CPU time in ticks of 10 ms, and an idle server uses few. */
  private static final int IDLE_SECONDS = 10;

  /**
   * @param seconds of load per system, step and round
   * @param warmUpSeconds of load before, per system and operation, in a closed loop also when the
   *     rounds have a rate: a JVM gets warm by calls, not by seconds
   */
  public record Times(double seconds, double warmUpSeconds, int rounds) {}

  /** What each system does once in a round. */
  private record Step(ClusterOp op, int inFlight, @Nullable Duration roundTrip) {}

  /** Marks what too few rounds found. */
  static Measurement quotable(Measurement round, int rounds) {
    return rounds >= ROUNDS_TO_QUOTE
        ? round
        : round.with(round.load().doubted(List.of("fewer than " + ROUNDS_TO_QUOTE + " rounds")));
  }

  @Override
  public Verdict run(Bench bench) throws IOException, InterruptedException {
    try (Site site = bench.site()) {
      Map<ClusterSystem, Delays> proxies = new HashMap<>();
      List<Contestant> contestants = start(site, proxies);
      List<ClusterSystem> all = contestants.stream().map(Contestant::system).toList();
      List<Measurement> measurements = new ArrayList<>();
      StageCosts costs = new StageCosts();
      // A moment of the machine's moods must not be all that one of the steps gets.
      for (int round = 1; round <= times.rounds(); round++) {
        for (Step step : steps()) {
          Duration roundTrip = step.roundTrip();
          if (roundTrip != null) {
            proxies.forEach((system, links) -> delay(system, links, roundTrip.dividedBy(2)));
          }
          for (Contestant contestant : contestants) {
            Reruns reruns = new Reruns(times.rounds());
            boolean again;
            do {
              // Latencies at a rate show what else the machine does; a closed loop keeps it busy.
              if (load.isOpen()) {
                awaitCalm(all);
              }
              var before = threadTimes(contestant);
              Measurement measured = measure(contestant, step, round);
              again = reruns.replaces(measured.load());
              if (!again) {
                measurements.add(measured);
                costs.add(
                    measured.system() + " " + measured.workload(),
                    measured.load().count(),
                    before,
                    threadTimes(contestant));
                bench.report(null, measurements);
              }
              heal(contestant);
            } while (again);
          }
        }
      }
      if (!moreShards.isEmpty()) {
        addIdleCosts(all, measurements);
      }
      RunReport report = bench.report(null, measurements);
      return Verdict.of(
          CloudCluster.conditions(load.cloud(), systems)
              + ResultTable.text(report, bench.width())
              + costs.text(bench.width())
              + SmallBesideLarge.text(report, bench.width())
              + (moreShards.isEmpty()
                  ? ""
                  : ShardCost.text(report, SilkVariants.DEFAULTS, bench.width())));
    }
  }

  private List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    for (ClusterOp op : ops) {
      for (int calls : inFlight) {
        if (roundTrips.isEmpty()) {
          steps.add(new Step(op, calls, null));
        }
        roundTrips.forEach(roundTrip -> steps.add(new Step(op, calls, roundTrip)));
      }
    }
    return steps;
  }

  /** Adds to {@code proxies}, which begin with the shortest round trip. */
  private List<Contestant> start(Site site, Map<ClusterSystem, Delays> proxies)
      throws IOException, InterruptedException {
    Map<String, List<String>> splits = new LinkedHashMap<>();
    systems.forEach(name -> splits.put(name, load.splitAt()));
    for (int shards : moreShards) {
      splits.put(SilkVariants.DEFAULTS + "-" + shards + "shards", ClusterLoad.splitAt(shards));
    }
    List<Contestant> contestants = new ArrayList<>();
    for (Map.Entry<String, List<String>> each : splits.entrySet()) {
      String name = each.getKey();
      if (load.cloud() != null) {
        contestants.add(
            CloudCluster.filled(
                site, name, variants, load.under(load.cloud(), each.getValue().size() + 1)));
        continue;
      }
      ClusterSystem system =
          ClusterSystem.of(site, name, variants, variants.settings(name), each.getValue());
      if (!roundTrips.isEmpty()) {
        Delays links = system.behindProxy(site);
        delay(system, links, Collections.min(roundTrips).dividedBy(2));
        proxies.put(system, links);
      }
      Contestant contestant = new Contestant(site, system, load);
      // Before the next system starts: on few CPUs that would make this client time out.
      contestant.fill();
      contestants.add(contestant);
    }
    for (Contestant contestant : contestants) {
      warmUp(contestant);
    }
    return contestants;
  }

  /** Clients pass the proxy too, but without delay. */
  private static void delay(ClusterSystem system, Delays links, Duration oneWay) {
    for (String from : system.endpoints()) {
      for (String to : system.endpoints()) {
        if (!from.equals(to)) {
          links.slow(from, to, oneWay, Duration.ZERO, 0);
        }
      }
    }
  }

  private Map<StageCosts.StageThread, Double> threadTimes(Contestant contestant)
      throws InterruptedException {
    return stages && contestant.system() instanceof SilkSystem silk
        ? StageCosts.read(
            Stream.concat(silk.pids().stream(), Stream.of(contestant.generatorPid())).toList())
        : Map.of();
  }

  /** Few calls at a time get a share too: code that runs once per batch is cold after full ones. */
  private void warmUp(Contestant contestant) throws IOException, InterruptedException {
    List<Integer> loads =
        load.isOpen()
            ? List.of(Math.min(load.inFlight(), MOST_IN_WARM_UP))
            : Stream.of(Collections.min(inFlight), load.inFlight()).distinct().toList();
    for (ClusterOp op : times.warmUpSeconds() == 0 ? List.<ClusterOp>of() : ops) {
      for (int calls : loads) {
        contestant.drive(
            op.optionName() + " x" + calls + " warm-up",
            1,
            Drive.closed(op, calls, times.warmUpSeconds() / loads.size()));
      }
    }
  }

  private void awaitCalm(List<ClusterSystem> all) throws InterruptedException {
    if (times.rounds() >= ROUNDS_TO_QUOTE) {
      new Aftermath().await(all);
    }
  }

  private Measurement measure(Contestant contestant, Step step, int round)
      throws IOException, InterruptedException {
    ClusterLoad calls = load.with(step.inFlight());
    Duration roundTrip = step.roundTrip();
    try (var io = new Sampler<>(1, contestant.system()::ioBytes)) {
      Measurement measured =
          contestant.drive(
              calls.workload(step.op(), fault)
                  + (roundTrip == null ? "" : "-rtt" + roundTrip.toMillis() + "ms"),
              round,
              calls.drive(step.op(), times.seconds()),
              fault == Fault.NONE ? null : () -> strike(contestant));
      return quotable(measured, times.rounds())
          .with(Measurement.Watched.of(Sampler.gains(io.end(0))))
          .withOption("warm_up_seconds", times.warmUpSeconds());
    }
  }

  /** After a third of the round. */
  private void strike(Contestant contestant) throws IOException, InterruptedException {
    Settling.pause(times.seconds() / 3);
    int leader = contestant.leader();
    contestant.noteFault();
    if (fault == Fault.KILL_LEADER) {
      contestant.system().kill(leader);
    } else if (fault == Fault.ROLLING_RESTART) {
      for (int member = 0; member < ClusterSystem.MEMBERS; member++) {
        contestant.system().stop(member);
        contestant.system().restart(member);
      }
    } else {
      String follower =
          Long.toString(contestant.system().pid((leader + 1) % ClusterSystem.MEMBERS));
      Commands.run(List.of("kill", "-STOP", follower));
      Settling.pause(times.seconds() / 3);
      Commands.run(List.of("kill", "-CONT", follower));
    }
  }

  /** A member that was killed comes back, and new processes get warm. */
  private void heal(Contestant contestant) throws IOException, InterruptedException {
    if (fault == Fault.KILL_LEADER || fault == Fault.ROLLING_RESTART) {
      contestant.system().restartKilled();
      warmUp(contestant);
    }
  }

  /** What one server uses without load, on average. */
  private void addIdleCosts(List<ClusterSystem> all, List<Measurement> measurements)
      throws InterruptedException {
    awaitCalm(all);
    List<ServerFigures> used = Aftermath.usedIn(IDLE_SECONDS, all);
    List<String> names = all.stream().map(ClusterSystem::name).toList();
    measurements.replaceAll(
        round -> {
          int index = names.indexOf(round.system());
          ServerFigures idle = used.get(index);
          int members = all.get(index).members();
          return round.with(
              Map.of(
                  Metric.IDLE_CPU_MS, 1e3 * idle.cpuSeconds() / IDLE_SECONDS / members,
                  Metric.IDLE_THREADS, idle.threads() / members));
        });
  }
}
