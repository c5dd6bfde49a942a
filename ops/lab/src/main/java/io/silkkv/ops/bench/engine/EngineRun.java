package io.silkkv.ops.bench.engine;

import io.silkkv.engine.VolumeProbe;
import io.silkkv.engine.io.DirectIo;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Sampler;
import io.silkkv.ops.bench.frame.WorkerLoop;
import io.silkkv.ops.bench.load.ClosedLoop;
import io.silkkv.ops.bench.load.Driver;
import io.silkkv.ops.bench.load.LoadLimits;
import io.silkkv.ops.bench.load.LoadTarget;
import io.silkkv.ops.bench.load.OpenLoop;
import io.silkkv.ops.bench.load.ParkingPacer;
import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.load.ProcessWatch;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.load.Schedule;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.data.Values;
import io.silkkv.ops.bench.load.figures.LoadResult;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.load.figures.ProcessFigures;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.device.BlockDevice;
import io.silkkv.ops.device.ScheduledThreads;
import io.silkkv.ops.page.Figure;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One system under one workload, from the empty directory to the figures: pre-fill, settle, open
 * again, warm-up, settle, measure, drain. It runs in a worker.
 */
public final class EngineRun {
  private static final int PROBE_MILLIS = 1_000;
  private static final int ORACLE_SAMPLE = 64;
  private static final Path TASKS = Path.of("/proc/self/task");

  /** Enough to go from one to the next in both halves of a schedule. */
  private static final int WARM_UP_PHASES = 4;

  /** More than any device carries. */
  private static final long NO_LIMIT = 1L << 40;

  /** The worker as its parent calls it, in this order. */
  interface Calls {
    /** Pre-fill and warm-up; the device may be limited afterwards. */
    void prepare() throws IOException, InterruptedException;

    /** Finds what the device carries, and tells the engine. */
    VolumeProbe.Result probe() throws IOException, InterruptedException;

    Measurement measure(int round) throws IOException, InterruptedException;
  }

  private final EngineSystems.Chosen system;
  private final Path directory;
  private final EngineSettings settings;
  private final LoadOptions plan;
  private final Workload workload;
  private final WorkerLoop.Parent parent;
  private final LongSupplier nanoClock;
  private final long initialKeys;
  private final Oracle oracle;
  private final SortedMap<String, String> notes = new TreeMap<>();

  private @Nullable MeasuredEngine engine;

  /** Operations of the warm-up. */
  private long warmed;

  public EngineRun(
      WorkerLoop.Parent parent,
      EngineSystems.Chosen system,
      Path directory,
      EngineSettings settings,
      LoadOptions plan) {
    this.system = system;
    this.directory = directory;
    this.settings = settings;
    this.plan = plan;
    this.workload = Workloads.create(plan.workload());

    this.parent = parent;
    this.nanoClock = parent.nanoClock();
    this.initialKeys = workload.keysIn(plan.prefillBytes(), plan.seed);
    this.oracle =
        new Oracle(
            workload.keyFormat(), new Values(plan.seed, plan.compressedShare), ORACLE_SAMPLE);
  }

  public void prepare() throws Exception {
    if (initialKeys > 0) {
      // A fixed rate is chosen for the load: with 30 MB/s the pre-fill would take minutes.
      try (MeasuredEngine filled = open(NO_LIMIT)) {
        fill(new CountingTarget(filled));
        filled.flush();
        settle(filled, "after the pre-fill");
      }
    }
    engine = open(system.fixedRate());
    settle(engine, "before the warm-up");
    warmed = warmUp(new CountingTarget(engine));
    settle(engine, "before the measured phase");
    engine.beforeMeasuring();
  }

  private MeasuredEngine open(long fixedRate) throws Exception {
    return EngineSystems.open(
        system.name(),
        Files.createDirectories(directory),
        settings,
        new EngineSystems.Context(nanoClock, plan.seed, fixedRate, system.options()));
  }

  public VolumeProbe.Result probe() throws IOException {
    VolumeProbe.Result found =
        new VolumeProbe(
                new LocalFileSystem(new IoCounters(), DirectIo.ON),
                nanoClock,
                new SplittableRandom(plan.seed))
            .run(directory, PROBE_MILLIS);
    Objects.requireNonNull(engine).calibrate(found.budget());
    return found;
  }

  private void fill(LoadTarget target) throws InterruptedException {
    parent.note("pre-fill: %,d keys, %s", initialKeys, ByteSize.text(plan.prefillBytes()));
    LoadResult result =
        new ClosedLoop(nanoClock, LoadLimits.DEFAULT)
            .run(
                Double.POSITIVE_INFINITY,
                initialKeys,
                OperationSource.fill(plan.seed, workload.sizes()),
                Driver.blocking(target, plan.threads),
                oracle,
                Progress.Listener.untilAnError());
    check(result, "the pre-fill");
    oracle.alwaysPresent(initialKeys);
    parent.note("pre-fill took %.1f s", result.seconds());
  }

  /** Latencies of a pre-fill or warm-up do not count, errors do. */
  private static void check(LoadResult result, String phase) {
    long errors = result.operations().stream().mapToLong(OpFigures::errors).sum();
    if (errors > 0) {
      throw new OpsException(
          ExitCode.FAULT,
          Plural.of(errors, "operation")
              + " of "
              + phase
              + " failed, first: "
              + result.firstErrors());
    }
  }

  /**
   * The load goes the same way as later, through the same classes and from phase to phase: at the
   * first step elsewhere the JVM would throw away what it compiled.
   *
   * @return how many operations were sent
   */
  private long warmUp(CountingTarget target) throws InterruptedException {
    if (plan.warmUpSeconds <= 0) {
      return 0;
    }
    parent.note("warm-up: %.0f s", plan.warmUpSeconds);
    List<Phase> peak = List.of(new Phase(plan.warmUpSeconds / WARM_UP_PHASES, workload.peak()));
    Schedule schedule =
        Schedule.of(peak, plan.warmUpSeconds, Long.MAX_VALUE, plan.arrivals(), plan.seed);
    LoadResult result = load(target, schedule, plan.warmUpSeconds, Long.MAX_VALUE, 0, unused -> {});
    check(result, "the warm-up");
    return plan.closed() ? result.count() : schedule.count();
  }

  private LoadResult load(
      LoadTarget target,
      Schedule schedule,
      double seconds,
      long most,
      long first,
      Progress.Listener listener)
      throws InterruptedException {
    OperationSource source = workload.source(plan.seed, initialKeys).startingAt(first);
    Driver driver = Driver.blocking(target, plan.threads);
    return plan.closed()
        ? new ClosedLoop(nanoClock, LoadLimits.DEFAULT)
            .run(seconds, most, source, driver, oracle, listener)
        : new OpenLoop(nanoClock, new ParkingPacer(nanoClock), LoadLimits.DEFAULT)
            .run(schedule, source, driver, oracle, listener);
  }

  public Measurement measure(int round) throws Exception {
    MeasuredEngine engine = Objects.requireNonNull(this.engine);
    CountingTarget target = new CountingTarget(engine);
    ScheduledThreads compiler = ScheduledThreads.ofCompiler(TASKS);
    compiler.arrange();
    notes.put("compiler_threads_run", compiler.state());
    // The cache of the engine that was filled is dead now, and larger than all that comes.
    System.gc();
    parent.note("measuring: %.0f s", plan.seconds);
    Schedule schedule =
        Schedule.of(workload.phases(), plan.seconds, plan.operations, plan.arrivals(), plan.seed);
    MeasuredEngine.Counters before = engine.counters();
    IoSeries io = new IoSeries(engine);
    BlockDevice.Traffic deviceBefore = BlockDevice.traffic(List.of(directory));
    Sampler<Double> sizes = new Sampler<>(1, () -> (double) FileBytes.below(directory));
    ProcessWatch watch = ProcessWatch.start();
    LoadResult result = load(target, schedule, plan.seconds, plan.operations, warmed, parent);
    ProcessFigures process = watch.stop();
    SortedMap<String, List<Double>> traffic = io.stop();
    MeasuredEngine.Counters after = engine.counters();
    double carried = BlockDevice.traffic(List.of(directory)).since(deviceBefore).bytes();
    Figure size = Figure.mean(sizes.end(1));
    long live = Math.round(liveBytes(warmed + result.count()));
    long debt = engine.debtBytes();
    long fileBytes = FileBytes.below(directory);
    double drained = drain(engine);
    long written = engine.counters().writtenBytes() - before.writtenBytes();
    notes.put(
        "engine_stall_ms",
        Long.toString(TimeUnit.NANOSECONDS.toMillis(after.stallNanos() - before.stallNanos())));
    notes.putAll(engine.effectiveOptions());
    Map<Metric, Double> storage =
        Map.of(
            Metric.DEBT_BYTES_END,
            (double) debt,
            Metric.DRAIN_S,
            drained,
            Metric.WRITE_AMP,
            ratio((double) written, target.putBytes()),
            Metric.READ_AMP,
            ratio((double) (after.clientReadBytes() - before.clientReadBytes()), target.gotBytes()),
            Metric.SPACE_AMP,
            ratio((double) fileBytes, live),
            Metric.SPACE_MEAN,
            ratio(size.value(), live),
            Metric.SPACE_HIGHEST,
            ratio(size.max(), live),
            Metric.DEVICE_AMP,
            ratio(carried, target.putBytes()));
    return new Measurement(
        system.label(),
        workload.name(),
        round,
        result,
        process,
        storage,
        notes,
        Measurement.Watched.of(traffic));
  }

  private static double ratio(double above, long below) {
    return below > 0 ? above / below : Double.NaN;
  }

  /** Keys and values that a reader can still find, by the averages of the workload. */
  private double liveBytes(long operations) {
    double keys = (double) initialKeys + operations * workload.recipe().keysPerOperation();
    return keys * workload.entryBytes(plan.seed);
  }

  private void settle(MeasuredEngine engine, String when) throws Exception {
    parent.note("waiting for the tree to settle %s", when);
    Double seconds = Settling.await(engine::isSettled, nanoClock, plan.settleSeconds);
    if (seconds == null) {
      notes.put("settled_" + when.replace(' ', '_'), "not within the limit");
      parent.note("the tree has not settled within %.0f s", plan.settleSeconds);
    }
  }

  /** Seconds until the engine had nothing left to do; NaN when it did not get there. */
  private double drain(MeasuredEngine engine) throws Exception {
    if (engine.debtNeverShrinks()) {
      return Double.NaN;
    }
    parent.note("waiting for the debt of %s to be worked off", ByteSize.text(engine.debtBytes()));
    Double seconds = Settling.await(engine::isIdle, nanoClock, plan.drainSeconds);
    if (seconds == null) {
      notes.put("drained", String.format(Locale.ROOT, "not within %.0f s", plan.drainSeconds));
    }
    return Objects.requireNonNullElse(seconds, Double.NaN);
  }
}
