package io.silkkv.ops.bench.engine;

import io.silkkv.engine.VolumeProbe;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.report.LoadReport;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.bench.report.RunReport;
import io.silkkv.ops.bench.scenario.Environment;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives each engine a process of its own, and a fresh device or directory. The limit of the device
 * is set when the engine has its data and has settled, is probed from within the process, and holds
 * until the debt is worked off.
 *
 * @param settings what all systems are given alike
 */
record EngineEnvironment(
    EngineSystems.Chosen system,
    EngineSettings settings,
    LoadOptions plan,
    DeviceOptions.Device device)
    implements Environment<EngineEnvironment.Ready> {
  /** How far off the probe may be; a limit is enforced in slices of a tenth of a second. */
  private static final double PROBE_TOLERANCE = 0.25;

  private static final VolumeProbe.Result NO_PROBE =
      new VolumeProbe.Result(Double.NaN, Double.NaN, Double.NaN, 0);

  /**
   * A warm engine.
   *
   * @param loopThreads null unless its device is in memory
   */
  record Ready(
      Bench bench,
      EngineRun.Calls engine,
      MachineWatch machine,
      @Nullable ScheduledThreads loopThreads,
      VolumeProbe.Result probe) {}

  /** A round, and what its device carried. */
  record Trial(Measurement round, VolumeProbe.Result probe) {}

  @Override
  public @Nullable Path disk() {
    return device.directory();
  }

  @Override
  public Ready start(Site site, String label) throws IOException, InterruptedException {
    Bench bench = site.bench();
    bench.note("%s under %s", label, plan.workload().name());
    MachineWatch machine = MachineWatch.start(bench::nanos);
    site.atEnd("the watch over processors", machine::close);
    boolean ram = device.directory() == null;
    Path disk =
        ram ? site.ramDisk(site.directory().resolve("disk"), device.ramBytes()) : site.directory();
    ControlGroup group = device.limitBytesPerSecond() == 0 ? null : site.controlGroup("", disk);
    Progress.Listener listener =
        progress -> {
          machine.heard(progress.elapsedSeconds());
          bench.progress().progress(progress);
        };
    Worker worker =
        site.worker(
            EngineSystems.launch(bench, settings.cacheBytes(), listener),
            EngineRun.class,
            system,
            disk.resolve("data"),
            settings,
            plan);
    ScheduledThreads loopThreads = ram ? site.deviceThreads() : null;
    EngineRun.Calls engine = worker.as(EngineRun.Calls.class);
    if (group != null) {
      group.add(worker.pid());
    }
    engine.prepare();
    if (group != null) {
      group.limit(device.limitBytesPerSecond());
    }
    return new Ready(
        bench,
        engine,
        machine,
        loopThreads,
        settings.directIo() ? checked(bench, engine.probe()) : NO_PROBE);
  }

  /** A limit that does not hold makes every figure wrong. */
  private VolumeProbe.Result checked(Bench bench, VolumeProbe.Result probe) {
    long limit = device.limitBytesPerSecond();
    bench.note(
        "  the device writes %s/s, reads %s/s, and both at a time %s/s (%s)",
        ByteSize.text(Math.round(probe.writes())),
        ByteSize.text(Math.round(probe.reads())),
        ByteSize.text(Math.round(probe.both())),
        limit == 0 ? "no limit" : "limit " + ByteSize.text(limit) + "/s");
    if (limit > 0
        && DoubleStream.of(probe.writes(), probe.reads())
            .anyMatch(found -> Math.abs(found / limit - 1) > PROBE_TOLERANCE)) {
      throw Flags.bad(
          "the limit of the device does not hold: it was set to "
              + ByteSize.text(limit)
              + "/s, but the probe above found something else. A disk that is slower than the limit"
              + " needs a lower one; '--device ram' is exact");
    }
    return probe;
  }

  /** The one step of an engine: its whole workload. */
  Step<Ready, Trial> measure(int round) {
    return (ready, unused) -> {
      RunProgress progress = ready.bench().progress();
      progress.begin(system.label() + ", round " + round, plan.seconds, !plan.closed());
      try {
        Measurement measured =
            ready.engine().measure(round).withOption("processors_watched", ready.machine().state());
        ScheduledThreads loopThreads = ready.loopThreads();
        measured =
            loopThreads == null
                ? measured
                : measured.withOption("device_threads_run", loopThreads.state());
        return List.of(
            new Trial(
                measured.withStandstills(
                    ready.machine().perSecond((int) Math.ceil(measured.load().seconds()))),
                ready.probe()));
      } finally {
        progress.end();
      }
    };
  }

  static Result result(Bench bench, DeviceOptions.Device device, List<Trial> trials) {
    Path directory = device.directory();
    long limit = device.limitBytesPerSecond();
    VolumeProbe.Result probe = trials.isEmpty() ? NO_PROBE : trials.get(trials.size() - 1).probe();
    var facts =
        new MachineFacts.DeviceFacts(
            directory == null ? "ram" : "directory",
            directory == null ? "" : directory.toString(),
            limit == 0 ? Double.NaN : (double) limit,
            probe.writes(),
            probe.reads());
    RunReport report = bench.report(facts, trials.stream().map(Trial::round).toList());
    return Result.of(report, LoadReport.of(report));
  }
}
