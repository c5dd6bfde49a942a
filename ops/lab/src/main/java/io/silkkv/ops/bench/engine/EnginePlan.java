package io.silkkv.ops.bench.engine;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.tools.VolumeProbe;
import io.silkkv.ops.base.Choice;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.report.Loads;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.scenario.SystemTurn;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.device.ControlGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The kind of scenario {@code engine}: an open loop against storage engines, one after the other.
 * Each has a process of its own and a fresh device. The device gets its limit when the engine has
 * its data and has settled.
 *
 * @param phases the peak first
 * @param settleSeconds the longest wait for flushes and compactions, before the measurement
 */
public record EnginePlan(
    List<Phase> phases,
    double seconds,
    double warmUpSeconds,
    double settleSeconds,
    long keys,
    int valueBytes,
    double putShare,
    double compressedShare) {
  private static final double PEAK_TO_IDLE = 20;

  /** How far off the probe may be; a limit is enforced in slices of a tenth of a second. */
  private static final double PROBE_TOLERANCE = 0.25;

  private record Ready(Bench bench, EngineRun.Calls engine) {}

  public static Benchmark<?, ?> read(ScenarioFile file) {
    EnginePlan plan = plan(file);
    long limit =
        file.text("device-limit").equals("0")
            ? 0
            : ControlGroup.rate("device-limit", file.text("device-limit"));
    boolean ram = file.choice("device", Map.of("ram", true, "disk", false));
    Map<String, Map<String, String>> known = SilkVariants.variants(file);
    Stream.of(SilkVariants.DEFAULTS, "rocksdb", "rocksdb-auto", "rocksdb-universal")
        .forEach(name -> known.put(name, Map.of()));
    List<EngineSetup> engines =
        file.list(
            "systems",
            1,
            name ->
                checked(
                    new EngineSetup(
                        name,
                        Choice.of("system", name, known),
                        file.bytes("memtable", 1 << 20, 1 << 30),
                        file.bytes("cache", 1 << 20, 1L << 40),
                        file.choice("compression", ScenarioFile.names(Compression.class)),
                        false,
                        limit)));
    List<Scenario<Ready, Measurement>> scenarios = new ArrayList<>();
    for (int round : IntStream.rangeClosed(1, file.count("rounds", 1, 100)).toArray()) {
      for (EngineSetup engine : engines) {
        SystemTurn<Ready, Measurement> step =
            (ready, first) -> {
              ready.bench().progress().begin(engine.system() + " " + round, plan.seconds);
              return List.of(ready.engine().measure(round));
            };
        scenarios.add(
            Scenario.of(
                    List.of(engine.system()),
                    (testbed, name) -> plan.start(testbed, engine, ram),
                    List.of(step))
                .in(engine.system() + "-" + round));
      }
    }
    String plot = file.text("plot");
    return new Benchmark<>(
        scenarios, (bench, rounds) -> result(bench.report(limit, rounds), plot), true);
  }

  private static EnginePlan plan(ScenarioFile file) {
    int rate = file.count("rate", 1, 10_000_000);
    Phase peak = new Phase(file.seconds("peak-seconds", 1), rate);
    double idle = file.seconds("idle-seconds", 0);
    int value = (int) file.bytes("value", 1, 1 << 20);
    return new EnginePlan(
        idle == 0 ? List.of(peak) : List.of(peak, new Phase(idle, rate / PEAK_TO_IDLE)),
        file.seconds("seconds", 1),
        file.seconds("warm-up-seconds", 0),
        file.seconds("settle-seconds", 0),
        file.bytes("prefill", Long.BYTES + value, 1L << 40) / (Long.BYTES + value),
        value,
        file.number("put-share", 0, 1),
        file.number("compressed-share", 0.01, 1));
  }

  private static EngineSetup checked(EngineSetup engine) {
    if (engine.system().equals("rocksdb-auto") && engine.deviceBytesPerSecond() == 0) {
      throw ScenarioFile.refused(
          "rocksdb-auto must know what the device carries: give a device-limit");
    }
    // They throw for an option that the engine would refuse.
    var _ = List.of(engine.policy(), engine.engineOptions());
    return engine;
  }

  /** Of a key and its value. */
  int entryBytes() {
    return Long.BYTES + valueBytes;
  }

  private Ready start(Testbed testbed, EngineSetup settings, boolean ram)
      throws IOException, InterruptedException {
    long limit = settings.deviceBytesPerSecond();
    double puts = phases.get(0).opsPerSecond() * (seconds + warmUpSeconds) * putShare;
    long ramBytes = (long) ((3.0 * keys + 2 * puts) * entryBytes()) + (1 << 30);
    Path disk =
        ram ? testbed.ramDisk(testbed.directory().resolve("disk"), ramBytes) : testbed.directory();
    ControlGroup group = limit == 0 ? null : testbed.controlGroup("", disk);
    testbed.bench().note("starting %s in %s", settings.system(), testbed.directory());
    Worker worker =
        testbed.worker(
            settings.launch(testbed.bench()),
            EngineRun.class,
            disk.resolve("data"),
            settings,
            this);
    if (ram) {
      var _ = testbed.deviceThreads();
    }
    EngineRun.Calls engine = worker.as(EngineRun.Calls.class);
    if (group != null) {
      group.add(worker.pid());
    }
    engine.prepare();
    if (group != null) {
      group.limit(limit);
    }
    VolumeProbe.Result probe = engine.probe();
    testbed
        .bench()
        .note(
            "  the device writes %.0f MB/s, and reads %.0f",
            probe.writes() / 1e6, probe.reads() / 1e6);
    // A limit that does not hold makes every statistic wrong.
    if (limit > 0
        && DoubleStream.of(probe.writes(), probe.reads())
            .anyMatch(found -> Math.abs(found / limit - 1) > PROBE_TOLERANCE)) {
      throw ScenarioFile.refused(
          "the probe above did not find the device-limit. A slower disk needs a lower one; 'device: ram' is exact");
    }
    return new Ready(testbed.bench(), engine);
  }

  private static Result result(RunReport report, String plot) {
    Loads loads = Loads.of(report);
    return Result.of(
        report,
        loads.tails().plot(loads.tailPlot(plot, "The engine alone, in peaks on a limited disk")));
  }
}
