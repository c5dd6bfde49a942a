package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.cluster.BenchCluster;
import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.Prefill;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.PeerRetries;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Environment;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.device.ScheduledThreads;
import io.silkkv.ops.page.Document;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * The kinds of scenario {@code peaks}, {@code slice} and {@code overload}: clusters under peaks,
 * with limited disks. Systems run one after another, each alone on the machine: what one leaves to
 * do after a peak would be in the next one's tail.
 *
 * @param load the data that is there before the peaks, which overwrite it
 * @param hardware its disks have no size, if that is to follow from the load
 * @param slice whether the data is aged, and the search is {@link RateSearch#throughSlice} or a
 *     {@link OverloadSweep}
 * @param tries of each burst in that search
 */
public record PeakPlan(
    SilkVariants variants,
    Peaks peaks,
    ClusterLoad load,
    Hardware hardware,
    boolean slice,
    int tries) {
  /** Follows the name of the workload in the second pass of {@code both-orders}. */
  static final String REVERSED = "-reversed";

  private static final long SPARE_BYTES = 512L << 20;

  /** A climb is taken to leave this many times the data of its first rate. */
  private static final int CLIMB_TIMES = 2;

  /** A node skips its warm-up on a disk with less than 1 GiB free. */
  private static final long WARM_UP_BYTES = 1280L << 20;

  /** How often Kubernetes compacts the history of its etcd. */
  private static final int SLICE_UPKEEP_SECONDS = 300;

  private static final double PEAK_TO_IDLE = 20;

  /** Reads a scenario of one of the three kinds. */
  public static Benchmark<?, ?> read(ScenarioFile file) {
    String kind = file.text("kind");
    boolean slice = !kind.equals("peaks");
    Peaks peaks = peaks(file, kind);
    var devices =
        new Hardware.Devices(
            file.bytes("device-size", 0, 1L << 40),
            ControlGroup.rate("device-limit", file.text("device-limit")));
    long memory = file.bytes("memory", 0, 1L << 40);
    if (memory > 0 && memory < 512 << 20) {
      throw ScenarioFile.refused("memory must be at least 512MiB, or 0 for no limit");
    }
    var scale =
        new ClusterSystem.Scale(
            memory,
            file.bytes("memtable", 64 << 10, 1L << 32),
            slice ? SLICE_UPKEEP_SECONDS : peaks.round().seconds(),
            slice);
    int busy =
        slice ? 0 : file.count("busy-threads", 0, Runtime.getRuntime().availableProcessors());
    var plan =
        new PeakPlan(
            SilkVariants.read(file),
            peaks,
            load(file),
            new Hardware(devices, null, scale, 0, busy),
            slice,
            kind.equals("slice") ? file.count("tries", 1, 9) : 1);
    List<String> systems = plan.variants.systems(file, ClusterSystem.PEERS);
    if (systems.contains(SilkVariants.RESP)) {
      throw ScenarioFile.refused("silkkv-resp takes no peaks: leave it out of the systems");
    }
    List<Scenario<BenchCluster, Measurement>> scenarios = new ArrayList<>();
    systems.forEach(name -> scenarios.add(plan.scenario(name, "")));
    boolean bothOrders = !slice && file.flag("both-orders");
    for (int i = systems.size() - 1; bothOrders && i >= 0; i--) {
      scenarios.add(plan.scenario(systems.get(i), REVERSED).in("reversed"));
    }
    String plot = slice ? file.text("plot") : "";
    Function<RunReport, Document> table =
        switch (kind) {
          case Peaks.OVERLOAD -> report -> OverloadCurve.of(report, plot);
          case "slice" -> report -> SliceRates.of(report).document(plot);
          default -> bothOrders ? PeakTable::of : report -> Loads.of(report).tails();
        };
    return new Benchmark<>(scenarios, (bench, rounds) -> plan.result(bench, rounds, table), true);
  }

  private static Peaks peaks(ScenarioFile file, String kind) {
    boolean overload = kind.equals(Peaks.OVERLOAD);
    boolean climbs = kind.equals("slice");
    int rate = file.count("rate", 1, 10_000_000);
    int rounds = file.count("rounds", 1, 100);
    return new Peaks(
        overload ? Peaks.OVERLOAD : Peaks.BURST,
        rate,
        file.wholeSeconds("peak-seconds", 1),
        Math.max(1, rate / PEAK_TO_IDLE),
        overload ? 0 : file.wholeSeconds("idle-seconds", climbs ? 1 : 0),
        file.wholeSeconds("warm-up-seconds", 0),
        rounds,
        overload || climbs ? file.count("max-rounds", rounds, 100) : rounds,
        climbs ? file.number("climb", 1.1, 10) : 1,
        overload ? (int) PeerRetries.DEADLINE.toMillis() : file.millis("tail-limit"));
  }

  /** Each key of the load stands for a batch. */
  private static ClusterLoad load(ScenarioFile file) {
    int batch = file.count("batch", 1, ClusterLoad.MAX_BATCH_KEYS);
    long value = file.bytes("value", 1, ClusterLoad.MAX_VALUE_BYTES / batch);
    long data = file.bytes("prefill", value * batch, value * batch * ClusterLoad.MAX_KEYS);
    return new ClusterLoad(
        (int) value,
        (int) (data / value / batch),
        file.count("shards", 1, 256),
        batch,
        ClusterEnvironment.profile(file));
  }

  /** The loads that a new cluster gets before its rounds. */
  List<PeakStep> warmUp(String name, String pass) {
    List<PeakStep> warmUp = new ArrayList<>();
    // Peers have been running since before the pre-fill.
    String first = SilkVariants.isSilkKv(name) ? Loads.START : Loads.WARM_UP;
    Peaks rate = peaks.isOverload() ? OverloadSweep.steps(peaks).get(0) : peaks;
    peaks.start().ifPresent(start -> warmUp.add(new PeakStep(this, rate, start, pass + first, 1)));
    peaks
        .warmUp()
        .forEach(part ->
            warmUp.add(new PeakStep(this, rate, part, pass + Loads.WARM_UP, warmUp.size() + 1)));
    return warmUp;
  }

  private Scenario<BenchCluster, Measurement> scenario(String name, String pass) {
    Environment<BenchCluster> environment =
        (testbed, system) -> {
          BenchCluster cluster = environment(system).start(testbed, system);
          cluster.skipSchedulerCounts();
          cluster.schedule("device_threads_run", testbed.deviceThreads());
          cluster.schedule(
              "generator_compiler_threads_run",
              testbed.keepArranged(ScheduledThreads.ofOptimizer(cluster.generatorTasks())));
          cluster.schedule(
              "generator_sender_threads_run",
              testbed.keepArranged(ScheduledThreads.ofSenders(cluster.generatorTasks())));
          return cluster;
        };
    return Scenario.of(List.of(name), environment, warmUp(name, pass))
        .then(runner -> {
          if (peaks.isOverload()) {
            OverloadSweep.run(this, pass, runner, runner.system(name));
          } else {
            new PeakRounds(this, pass, runner, runner.system(name)).search();
          }
        });
  }

  ClusterEnvironment environment(String system) {
    List<String> settings = new ArrayList<>();
    // The shards of a slice share the memtables' memory, as RheaKV's regions share one memtable.
    settings.add(
        "engine.memtable-bytes=" + hardware.scale().memtableBytes() / (slice ? load.shards() : 1));
    if (load.shards() > 1 && load.cloud() == null) {
      settings.add("cluster.groups=" + load.shards());
    }
    // A node starts before its limit holds, so a probe would find the speed of memory.
    settings.add("io.probe-millis=0");
    // All nodes restart after the pre-fill. Another build may not know this setting.
    if (variants.libraries(system).isEmpty()) {
      settings.add("node.warm-up-after-outage=true");
    }
    Hardware.Devices devices = hardware.devices();
    long bytes = devices.bytes() > 0 ? devices.bytes() : neededBytes(system);
    return new ClusterEnvironment(
        variants,
        settings,
        load,
        load.splitAt(),
        slice ? Prefill.AGED : Prefill.SETTLED,
        hardware.with(new Hardware.Devices(bytes, devices.limit())));
  }

  /**
   * SilkKV has its pre-fill twice while it settles. Peers keep all that was put in their log, and
   * in their store.
   */
  private long neededBytes(String system) {
    long data = load.dataBytes();
    double put = peaks.puts() * load.putBytes() * (peaks.climb() > 1 ? CLIMB_TIMES : 1);
    double bytes = SilkVariants.isSilkKv(system) ? 2.0 * data + 1.25 * put : 2.5 * (data + put);
    // A volume of the profile takes memory only as it is filled.
    long least = load.cloud() != null || peaks.start().isPresent() ? data + WARM_UP_BYTES : 0;
    return Math.max(least, (long) bytes + SPARE_BYTES);
  }

  /**
   * The rounds in which a peer has to keep the limit, since it tells no backlog. It takes as many
   * bytes as it stores in them, and drops its old versions once.
   */
  int peerRounds(Peaks step) {
    double upkeep = (double) hardware.scale().upkeepSeconds() / step.round().seconds();
    double rounds = Math.max(upkeep, load.keys() / step.roundPuts());
    return (int) Math.min(step.mostRounds(), Math.ceil(rounds));
  }

  /** Names a rate in a report: statistics of different loads must not be compared. */
  String workload(Peaks step) {
    return String.format(Locale.ROOT, "%s-%.0f/s", step.name(), step.rate()) + load.suffix();
  }

  private Result result(
      Bench bench, List<Measurement> rounds, Function<RunReport, Document> table) {
    RunReport report = bench.report(hardware.devices().limit(), rounds);
    return Result.of(report, table.apply(report));
  }
}
