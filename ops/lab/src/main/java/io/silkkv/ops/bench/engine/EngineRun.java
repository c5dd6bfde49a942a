package io.silkkv.ops.bench.engine;

import io.silkkv.engine.io.DirectIo;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.tools.VolumeProbe;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.LiveFiles;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Sampler;
import io.silkkv.ops.bench.frame.WorkerLoop;
import io.silkkv.ops.bench.load.ClosedLoop;
import io.silkkv.ops.bench.load.Driver;
import io.silkkv.ops.bench.load.LoadLimits;
import io.silkkv.ops.bench.load.LoadProgress;
import io.silkkv.ops.bench.load.OpenLoop;
import io.silkkv.ops.bench.load.ParkingPacer;
import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.load.Schedule;
import io.silkkv.ops.bench.load.data.KeyFormat;
import io.silkkv.ops.bench.load.data.LoadValues;
import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.system.CpuTime;
import io.silkkv.ops.device.BlockDevice;
import io.silkkv.ops.device.ScheduledThreads;
import io.silkkv.ops.page.Statistic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The worker that takes one engine from the empty directory to its measurement. */
public final class EngineRun {
  private static final long SEED = 20_260_101;
  private static final int PROBE_MILLIS = 1_000;
  private static final int ORACLE_SAMPLE = 64;
  private static final int THREADS = 8;

  /** Enough to go from one to the next in both halves of a schedule. */
  private static final int WARM_UP_PHASES = 4;

  /** The worker as its parent calls it, in this order. */
  interface Calls {
    /** Pre-fill and warm-up; the device may be limited afterwards. */
    void prepare() throws IOException, InterruptedException;

    /** Finds what the device carries, and tells the engine. */
    VolumeProbe.Result probe() throws IOException, InterruptedException;

    Measurement measure(int round) throws IOException, InterruptedException;
  }

  private final WorkerLoop.Parent parent;
  private final Path directory;
  private final EngineSetup settings;
  private final EnginePlan plan;
  private final LongSupplier nanoClock;
  private final Oracle oracle;
  private @Nullable MeasuredEngine engine;

  /** Operations of the warm-up. */
  private long warmed;

  public EngineRun(
      WorkerLoop.Parent parent, Path directory, EngineSetup settings, EnginePlan plan) {
    this.parent = parent;
    this.directory = directory;
    this.settings = settings;
    this.plan = plan;
    this.nanoClock = parent.nanoClock();
    this.oracle =
        new Oracle(
            KeyFormat.SCATTERED, new LoadValues(SEED, plan.compressedShare()), ORACLE_SAMPLE);
  }

  public void prepare() throws Exception {
    parent.note("pre-fill: %,d keys", plan.keys());
    try (MeasuredEngine filled = settings.open(directory, nanoClock)) {
      check(
          new ClosedLoop(nanoClock, LoadLimits.DEFAULT)
              .run(
                  Double.POSITIVE_INFINITY,
                  plan.keys(),
                  OperationSource.fill(plan.valueBytes()),
                  Driver.blocking(filled, THREADS),
                  oracle,
                  LoadProgress.Listener.untilAnError()));
      oracle.alwaysPresent(plan.keys());
      filled.flush();
      settle(filled);
    }
    engine = settings.open(directory, nanoClock);
    settle(engine);
    if (plan.warmUpSeconds() > 0) {
      parent.note("warm-up: %.0f s", plan.warmUpSeconds());
      // From phase to phase, as later: at a path that is new, the JVM throws away what it compiled.
      Phase peak =
          new Phase(plan.warmUpSeconds() / WARM_UP_PHASES, plan.phases().get(0).opsPerSecond());
      LoadResult result =
          load(Schedule.of(List.of(peak), plan.warmUpSeconds()), LoadProgress.Listener.none());
      check(result);
      warmed = result.count();
    }
    settle(engine);
  }

  public VolumeProbe.Result probe() throws IOException {
    var files = new LocalFileSystem(new IoCounters(), DirectIo.ON);
    VolumeProbe.Result found =
        new VolumeProbe(files, nanoClock, new SplittableRandom(SEED)).run(directory, PROBE_MILLIS);
    Objects.requireNonNull(engine).calibrate(found.budget());
    return found;
  }

  public Measurement measure(int round) throws Exception {
    MeasuredEngine measured = Objects.requireNonNull(engine);
    ScheduledThreads compiler = ScheduledThreads.ofCompiler(Path.of("/proc/self/task"));
    compiler.arrange();
    // The cache of the engine that was filled is dead now, and larger than all that comes.
    System.gc();
    List<Long> self = List.of(ProcessHandle.current().pid());
    CpuTime before = CpuTime.read(self);
    BlockDevice.Traffic deviceBefore = BlockDevice.traffic(List.of(directory));
    double live = (double) plan.keys() * plan.entryBytes();
    try (Sampler<Double> sizes = new Sampler<>(1, () -> fileBytes() / live)) {
      LoadResult result = load(Schedule.of(plan.phases(), plan.seconds()), parent);
      double carried = BlockDevice.traffic(List.of(directory)).since(deviceBefore).bytes();
      Statistic space = Statistic.mean(sizes.end(1));
      Map<Metric, Double> statistics =
          Map.of(
              Metric.DEBT_BYTES_END,
              (double) measured.debtBytes(),
              Metric.SPACE_MEAN,
              space.value(),
              Metric.SPACE_HIGHEST,
              space.max(),
              Metric.DEVICE_AMP,
              carried / result.puts() / plan.entryBytes(),
              Metric.CPU_S,
              CpuTime.read(self).since(before).cpuSeconds());
      Map<String, String> facts = new TreeMap<>(measured.facts());
      facts.put("compiler_threads_run", compiler.state());
      return new Measurement(settings.system(), "engine", round, result, statistics, facts);
    }
  }

  private LoadResult load(Schedule schedule, LoadProgress.Listener listener)
      throws InterruptedException {
    OperationSource source =
        OperationSource.mix(SEED, plan.keys(), plan.putShare(), plan.valueBytes())
            .startingAt(warmed);
    return new OpenLoop(nanoClock, new ParkingPacer(nanoClock), LoadLimits.DEFAULT)
        .run(
            schedule,
            source,
            Driver.blocking(Objects.requireNonNull(engine), THREADS),
            oracle,
            listener);
  }

  /** Latencies of a pre-fill or warm-up do not count, errors do. */
  private static void check(LoadResult result) {
    if (!result.firstErrors().isEmpty()) {
      throw new OpsException(
          ExitCode.FAULT,
          "operations failed before the measurement, first: " + result.firstErrors());
    }
  }

  /** Without RocksDB's log for people, which says nothing about the data. */
  private double fileBytes() throws IOException {
    return LiveFiles.sizes(directory).entrySet().stream()
        .filter(file -> !file.getKey().getFileName().toString().startsWith("LOG"))
        .mapToDouble(file -> (double) file.getValue())
        .sum();
  }

  private void settle(MeasuredEngine tree) throws Exception {
    if (Polling.await(tree::isSettled, nanoClock, plan.settleSeconds()) == null) {
      parent.note("the tree has not settled within %.0f s", plan.settleSeconds());
    }
  }
}
