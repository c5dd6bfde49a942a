package io.silkkv.ops.bench.failover;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.cluster.Prefill;
import io.silkkv.ops.bench.cluster.Reruns;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.ReportJson;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.scenario.SystemTurn;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The kind of scenario {@code failover}: one member leads all groups, and is lost again and again
 * under a steady open loop of puts and gets. Each system is alone on the machine.
 *
 * <p>The same member suffers each time, so its successors stay warm. A fault lasts until every call
 * of its load has ended, so a system that recovers sooner is also measured sooner.
 *
 * @param groups the numbers of groups that lose their leader at once
 * @param repeats of each event
 * @param calmRates calls per second of the loads without an event
 */
public record FailoverPlan(
    SilkVariants variants,
    List<LeaderLoss> events,
    List<Integer> groups,
    ClusterLoad load,
    int rate,
    int repeats,
    List<Integer> calmRates,
    Times times) {
  /** RheaKV's client asks the members for the leader in their order, and waits for a silent one. */
  private static final int VICTIM = ClusterSystem.MEMBERS - 1;

  /** Leads SilkKV's meta shard, and so takes part in no event. */
  private static final int BYSTANDER = 1;

  private static final double LEAD_SECONDS = 0.4;
  private static final int MAX_RESTS = 10;
  private static final int MAX_GROUPS = 64;

  /**
   * Lengths of loads, in seconds.
   *
   * @param warmUp of a new cluster
   * @param rewarm of a member that was started again, as the leader
   * @param rest before an event
   * @param event around an event
   * @param calm each round without an event
   */
  record Times(double warmUp, double rewarm, double rest, double event, double calm) {}

  public static Benchmark<?, ?> read(ScenarioFile file) {
    SilkVariants variants = SilkVariants.read(file);
    List<String> systems = variants.systems(file, ClusterSystem.PEERS);
    if (systems.contains(SilkVariants.RESP)) {
      throw ScenarioFile.refused("silkkv-resp takes no events: leave it out of the systems");
    }
    var plan =
        new FailoverPlan(
            variants,
            file
                .list(
                    "events",
                    0,
                    name -> Choice.of("event", name, ScenarioFile.names(LeaderLoss.class)))
                .stream()
                .sorted()
                .toList(),
            counts(file, "groups", 1, MAX_GROUPS),
            ClusterLoad.read(file, 1, null),
            file.count("rate", 1, 10_000_000),
            file.count("repeats", 1, 100),
            counts(file, "calm-rates", 0, 10_000_000),
            new Times(
                file.seconds("warm-up-seconds", 0),
                file.seconds("rewarm-seconds", 0),
                file.seconds("rest-seconds", 0.1),
                file.seconds("seconds", 1),
                file.seconds("calm-seconds", 1)));
    List<Scenario<BenchCluster, Measurement>> scenarios = new ArrayList<>();
    systems.forEach(system -> scenarios.addAll(plan.scenarios(system)));
    if (scenarios.isEmpty()) {
      throw ScenarioFile.refused("nothing is left to measure: name events or calm-rates");
    }
    return new Benchmark<>(scenarios, plan::result, true);
  }

  private static List<Integer> counts(ScenarioFile file, String key, int least, int most) {
    return file.list(
        key, least, text -> ScenarioFile.within(key, ScenarioFile.count(text), 1, most));
  }

  private List<Scenario<BenchCluster, Measurement>> scenarios(String system) {
    List<Scenario<BenchCluster, Measurement>> scenarios = new ArrayList<>();
    // etcd has only one group.
    for (int count : system.startsWith("etcd") ? List.of(1) : groups) {
      for (boolean devices : List.of(false, true)) {
        List<LeaderLoss> own =
            events.stream().filter(event -> event.needsDevices() == devices).toList();
        List<Integer> rates = scenarios.isEmpty() && !devices ? calmRates : List.of();
        if (!own.isEmpty() || !rates.isEmpty()) {
          scenarios.add(
              new Scenario<>(
                  "groups" + count + (devices ? "-proxy" : ""),
                  List.of(system),
                  environment(count, own),
                  List.<SystemTurn<BenchCluster, Measurement>>of(this::warmUp),
                  0,
                  List.of(),
                  runner -> play(runner, runner.system(system), rates, own)));
        }
      }
    }
    return scenarios;
  }

  private ClusterEnvironment environment(int count, List<LeaderLoss> own) {
    var spread = new ClusterLoad(load.valueBytes(), load.keys(), count, 1, null);
    Hardware hardware = Hardware.PLAIN;
    if (own.contains(LeaderLoss.CUT_CLIENT) || own.contains(LeaderLoss.CUT_OFF)) {
      hardware = hardware.behindProxy(Duration.ZERO);
    }
    if (own.contains(LeaderLoss.STALLED_DISK)) {
      hardware = hardware.with(Hardware.Devices.ample(spread));
    }
    List<String> settings = List.of("cluster.groups=" + count);
    return new ClusterEnvironment(
        variants, settings, spread, spread.splitAt(), Prefill.PUT, hardware);
  }

  private List<Measurement> warmUp(BenchCluster cluster, int round)
      throws IOException, InterruptedException {
    cluster.schedule(
        "generator_sender_threads_run", ScheduledThreads.ofSenders(cluster.generatorTasks()));
    if (cluster.system() instanceof SilkSystem silk) {
      silk.leaders().moveMetaTo(BYSTANDER);
    }
    // A leader runs other code than a follower, and any member may become one.
    for (int member = 0; member <= VICTIM; member++) {
      cluster.lead(member);
      cluster.warmUp(times.warmUp() / ClusterSystem.MEMBERS);
    }
    return List.of();
  }

  private void play(
      Runner<BenchCluster, Measurement> runner,
      BenchCluster cluster,
      List<Integer> rates,
      List<LeaderLoss> own)
      throws IOException, InterruptedException {
    for (int calmRate : rates) {
      Reruns reruns = new Reruns(Reruns.ROUNDS_TO_QUOTE);
      for (int round = 1; round <= Reruns.ROUNDS_TO_QUOTE; round++) {
        runner.report(calm(cluster, calmRate, round, reruns));
      }
    }
    boolean restarted = false;
    for (LeaderLoss event : own) {
      for (int round = 1; round <= repeats; round++) {
        settle(cluster, restarted);
        var undo = new AtomicReference<Bench.Action>(() -> {});
        runner.report(measure(cluster, event, round, undo));
        restarted = event.endsProcess();
        if (round < repeats || event != own.getLast()) {
          Objects.requireNonNull(undo.get()).run();
        }
      }
      runner.save();
    }
  }

  private Measurement calm(BenchCluster cluster, int calmRate, int round, Reruns reruns)
      throws IOException, InterruptedException {
    Drive drive = Drive.steady(ClusterOp.MIXED, calmRate, times.calm());
    var step =
        new LoadStep(FailoverTables.calmWorkload(calmRate), drive, _ -> () -> {}, LEAD_SECONDS, 0);

    Measurement measured;
    do {
      measured = step.measure(cluster, round);
    } while (reruns.replaces(measured.load()));
    return measured;
  }

  /**
   * Makes the victim lead again, under load. A client that still avoided it would not notice the
   * next fault, so a new one is made. That one has used the successor before, as an old client has.
   */
  private void settle(BenchCluster cluster, boolean restarted)
      throws IOException, InterruptedException {
    cluster.reconnect();
    for (int rest = 0; rest < MAX_RESTS; rest++) {
      cluster.drive("rest", rest + 1, steady(times.rest()));
      if (!cluster.lead(VICTIM)) {
        return;
      }
      cluster.warmUp(restarted && rest == 0 ? times.rewarm() : 0);
    }
    throw new OpsException(
        ExitCode.UNAVAILABLE,
        "the leaders of " + cluster.system().name() + " do not stay in place");
  }

  private Measurement measure(
      BenchCluster cluster, LeaderLoss event, int round, AtomicReference<Bench.Action> undo)
      throws IOException, InterruptedException {
    Measurement measured =
        new LoadStep(
                event.workload(cluster.load().shards()),
                steady(times.event()),
                _ -> () -> undo.set(event.strike(cluster, VICTIM)),
                LEAD_SECONDS,
                0)
            .measure(cluster, round);
    cluster
        .testbed()
        .bench()
        .note(
            "  %s %s: slowest call %.0f ms, %d failed",
            measured.system(),
            measured.workload(),
            measured.load().worstMillis(OpStatistics::max),
            measured.load().failed());
    // A late generator can only lengthen the slowest call.
    return measured
        .with(measured.load().forgivingLateness())
        .with(Map.of(Metric.SLOWEST_US, 1e3 * measured.load().worstMillis(OpStatistics::max)));
  }

  private Drive steady(double seconds) {
    return Drive.steady(ClusterOp.MIXED, rate, seconds);
  }

  private Result result(Bench bench, List<Measurement> measured) {
    RunReport report = bench.report(0, measured);
    var tables = new FailoverTables(report);
    return new Result(
        tables.events(groups).append(tables.calm(calmRates)),
        () -> ReportJson.encode(report),
        report.systems(),
        !report.hasWrongReads()
            && measured.stream()
                .noneMatch(one -> SilkVariants.isSilkKv(one.system()) && one.load().failed() > 0));
  }
}
