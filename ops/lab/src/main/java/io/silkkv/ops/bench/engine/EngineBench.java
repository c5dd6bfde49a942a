package io.silkkv.ops.bench.engine;

import io.silkkv.engine.VolumeProbe;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.ResultTable;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures systems one after the other, each in a process of its own on a fresh device or in a
 * fresh directory. The limit of the device is set when a system has its data and has settled, is
 * probed from within the process, and holds until the debt is worked off.
 */
final class EngineBench implements Benchmark {
  /** How far off the probe may be; a limit is enforced in slices of a tenth of a second. */
  private static final double PROBE_TOLERANCE = 0.25;

  /**
   * @param systems in the order of their turns
   * @param settings what they are given alike
   */
  record Plan(
      List<EngineSystems.Chosen> systems,
      WorkloadOptions workload,
      EngineSettings settings,
      RunPlan run,
      DeviceOptions.Device device,
      int rounds) {}

  private final Plan plan;
  private VolumeProbe.Result lastProbe = new VolumeProbe.Result(Double.NaN, Double.NaN, Double.NaN);

  EngineBench(Plan plan) {
    this.plan = plan;
  }

  @Override
  public Verdict run(Bench bench) throws IOException, InterruptedException {
    List<Measurement> measurements = new ArrayList<>();
    for (int round = 1; round <= plan.rounds(); round++) {
      for (EngineSystems.Chosen system : plan.systems()) {
        int number = round;
        String what = system.label() + " under " + plan.workload().name() + ", round " + round;
        bench.attempt(what, () -> measurements.add(measure(bench, system, number, what)));
        bench.report(deviceFacts(), measurements);
      }
    }
    return Verdict.of(ResultTable.text(bench.report(deviceFacts(), measurements), bench.width()));
  }

  private MachineFacts.DeviceFacts deviceFacts() {
    Path directory = plan.device().directory();
    long limit = plan.device().limitBytesPerSecond();
    return new MachineFacts.DeviceFacts(
        directory == null ? "ram" : "directory",
        directory == null ? "" : directory.toString(),
        limit == 0 ? Double.NaN : (double) limit,
        lastProbe.writes(),
        lastProbe.reads());
  }

  private Measurement measure(Bench bench, EngineSystems.Chosen system, int round, String what)
      throws IOException, InterruptedException {
    bench.note("%s", what);
    DeviceOptions.Device device = plan.device();
    boolean ram = device.directory() == null;
    try (Site site = bench.site(device.directory());
        MachineWatch machine = MachineWatch.start(bench.console().nanoClock())) {
      Path disk =
          ram
              ? site.ramDisk(site.directory().resolve("disk"), device.ramBytes())
              : site.directory();
      ControlGroup group = device.limitBytesPerSecond() == 0 ? null : site.controlGroup("", disk);
      Progress.Listener listener =
          progress -> {
            machine.heard(progress.elapsedSeconds());
            bench.progress().progress(progress);
          };
      Worker worker =
          site.worker(
              EngineSystems.launch(bench, plan.settings().cacheBytes(), listener),
              EngineRun.class,
              new WorkerTask(
                  system,
                  round,
                  disk.resolve("data"),
                  plan.workload(),
                  plan.settings(),
                  plan.run()));
      ScheduledThreads deviceThreads = ram ? site.deviceThreads() : null;
      EngineTrial trial = worker.as(EngineTrial.class);
      if (group != null) {
        group.add(worker.pid());
      }
      trial.prepare();
      if (group != null) {
        group.limit(device.limitBytesPerSecond());
      }
      if (plan.settings().directIo()) {
        check(bench, trial.probe());
      }
      bench.progress().begin(what, plan.run().seconds(), !plan.run().closed());
      Measurement measured = trial.measure().withOption("processors_watched", machine.state());
      return (deviceThreads == null
              ? measured
              : measured.withOption("device_threads_run", deviceThreads.state()))
          .withStandstills(machine.perSecond((int) Math.ceil(measured.load().seconds())));
    } finally {
      bench.progress().end();
    }
  }

  /** A limit that does not hold makes every figure wrong. */
  private void check(Bench bench, VolumeProbe.Result probe) {
    lastProbe = probe;
    long limit = plan.device().limitBytesPerSecond();
    bench.note(
        "  the device writes %s/s, reads %s/s, and both at a time %s/s (%s)",
        ByteSize.text(Math.round(probe.writes())),
        ByteSize.text(Math.round(probe.reads())),
        ByteSize.text(Math.round(probe.both())),
        limit == 0 ? "no limit" : "limit " + ByteSize.text(limit) + "/s");
    if (limit > 0 && (isOff(probe.writes(), limit) || isOff(probe.reads(), limit))) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "the limit of the device does not hold: it was set to "
              + ByteSize.text(limit)
              + "/s, but the probe above found something else. A disk that is slower than the limit"
              + " needs a lower one; '--device ram' is exact");
    }
  }

  private static boolean isOff(double found, long limit) {
    return Math.abs(found / limit - 1) > PROBE_TOLERANCE;
  }
}
