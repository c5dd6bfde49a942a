package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.cluster.ClusterEnvironment;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Fault;
import io.silkkv.ops.bench.cluster.Hardware;
import io.silkkv.ops.bench.cluster.Prefill;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.report.LoadReport;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Environment;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.ScheduledThreads;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Clusters under peaks and valleys, with limited disks. Systems run one after another, each alone
 * on the machine: what one leaves to do after a peak would be in the next one's tail.
 *
 * @param systems names out of the variants and {@link ClusterSystem#PEERS}
 * @param load the data that is there before the peaks, which overwrite it
 * @param hardware its disks have no size, if that is to follow from the load
 * @param fault none, or one that {@link Fault#isReturn}
 * @param bothOrders whether the systems run once more, the last one first
 * @param slice whether the data is aged, and the search is {@link Climb#throughSlice} or a {@link
 *     Sweep}
 */
public record PeakPlan(
    List<String> systems,
    SilkVariants variants,
    Peaks peaks,
    ClusterLoad load,
    Hardware hardware,
    Fault fault,
    boolean bothOrders,
    boolean slice) {
  /** Follows the name of the workload in the second pass of {@link #bothOrders}. */
  static final String REVERSED = "-reversed";

  private static final long SPARE_BYTES = 512L << 20;

  /** A climb is taken to leave this many times the data of its first rate. */
  private static final int CLIMB_TIMES = 2;

  /** A node skips its warm-up on a disk with less than 1 GiB free. */
  private static final long WARM_UP_BYTES = 1280L << 20;

  public Benchmark<?, ?> benchmark() {
    List<Scenario<Contestant, Measurement>> scenarios = new ArrayList<>();
    systems.forEach(name -> scenarios.add(scenario(name, "")));
    for (int i = systems.size() - 1; bothOrders && i >= 0; i--) {
      scenarios.add(scenario(systems.get(i), REVERSED).in("reversed"));
    }
    return new Benchmark<>(scenarios, this::result, true);
  }

  /** The loads that a new cluster gets before its rounds. */
  List<PeakStep> warmUp(String name, String pass) {
    List<PeakStep> warmUp = new ArrayList<>();
    // Peers have been running since before the pre-fill.
    String first = SilkVariants.isSilkKv(name) ? Loads.START : Loads.WARM_UP;
    Peaks rate = peaks.isOverload() ? Sweep.steps(peaks).get(0) : peaks;
    peaks.start().ifPresent(start -> warmUp.add(new PeakStep(this, rate, start, pass + first, 1)));
    peaks
        .warmUp()
        .forEach(
            part ->
                warmUp.add(
                    new PeakStep(this, rate, part, pass + Loads.WARM_UP, warmUp.size() + 1)));
    return warmUp;
  }

  private Scenario<Contestant, Measurement> scenario(String name, String pass) {
    Environment<Contestant> environment =
        (site, system) -> {
          Contestant cluster = environment(system).start(site, system);
          cluster.skipSchedulerCounts();
          cluster.schedule("device_threads_run", site.deviceThreads());
          cluster.schedule(
              "generator_compiler_threads_run",
              site.keepArranged(ScheduledThreads.ofOptimizer(cluster.generatorTasks())));
          cluster.schedule(
              "generator_sender_threads_run",
              site.keepArranged(ScheduledThreads.ofSenders(cluster.generatorTasks())));
          return cluster;
        };
    return Scenario.of(List.of(name), environment, warmUp(name, pass))
        .then(
            runner -> {
              if (peaks.isOverload()) {
                Sweep.run(this, pass, runner, runner.system(name));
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
    if (fault == Fault.CHECKPOINT) {
      settings.add("raft.keep-log-millis=2s");
    }
    Hardware.Devices devices = hardware.devices();
    long bytes = devices.bytes() > 0 ? devices.bytes() : neededBytes(system);
    return new ClusterEnvironment(
        variants,
        settings,
        load,
        load.splitAt(),
        slice ? Prefill.AGED : Prefill.SETTLED,
        hardware.with(
            new Hardware.Devices(bytes, devices.volumes(), devices.limit(), devices.iops())));
  }

  /**
   * SilkKV has its pre-fill twice while it settles, and its data twice while it fetches a
   * checkpoint. Peers keep all that was put in their log, and in their store.
   */
  private long neededBytes(String system) {
    long data = load.dataBytes();
    double put = peaks.puts() * load.putBytes() * (peaks.climb() > 1 ? CLIMB_TIMES : 1);
    double bytes =
        SilkVariants.isSilkKv(system) && fault == Fault.NONE
            ? 2.0 * data + 1.25 * put
            : 2.5 * (data + put);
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

  /** Names a rate in a report: figures of different loads must not be compared. */
  String workload(Peaks step) {
    Hardware.Devices devices = hardware.devices();
    long mib = hardware.scale().memoryBytes() >> 20;
    return String.format(Locale.ROOT, "%s-%.0f/s-%dB", step.name(), step.rate(), load.valueBytes())
        + (load.batch() == 1 ? "" : "-batch" + load.batch())
        + (load.shards() == 1 ? "" : "-" + load.shards() + "shards")
        + load.profileSuffix()
        + (devices.iops() == 0 ? "" : "-" + devices.iops() + "iops")
        + (devices.volumes() == 1 ? "" : "-" + devices.volumes() + "volumes")
        + (mib == 0 ? "" : "-" + mib + "MiB")
        + (hardware.busyThreads() == 0 ? "" : "-" + hardware.busyThreads() + "busy")
        + fault.suffix();
  }

  private Result result(Bench bench, List<Measurement> rounds) {
    double limit = (double) hardware.devices().limit();
    RunReport report =
        bench.report(
            new MachineFacts.DeviceFacts("ram", "", limit, Double.NaN, Double.NaN),
            // The rounds stand before the warm-up.
            rounds.stream()
                .sorted(Comparator.comparing(round -> !round.workload().equals(workload(peaks))))
                .toList());
    Document document =
        new Document()
            .paragraph(ClusterEnvironment.conditions(load.cloud(), systems))
            .paragraph(
                String.format(
                    Locale.ROOT,
                    "%s per node, %d s of warm-up, then at least %d x %s",
                    Unit.BYTES_PER_SECOND.text(limit),
                    peaks.warmUpSeconds(),
                    peaks.rounds(),
                    peaks.text()));
    LoadReport.of(document, report, Loads::isMeasured);
    if (peaks.isOverload()) {
      document
          .heading("Goodput against the offered rate")
          .append(OverloadCurve.of(report, "overload.svg"));
    } else if (peaks.climb() > 1) {
      document
          .heading("The highest rates")
          .append(slice ? SliceRates.of(report).document() : Curve.of(report, "").document());
    }
    return Result.of(report, document);
  }
}
