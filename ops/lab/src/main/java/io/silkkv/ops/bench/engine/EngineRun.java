package io.silkkv.ops.bench.engine;

import io.silkkv.engine.VolumeProbe;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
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
import io.silkkv.ops.bench.load.figures.Measurement;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.load.figures.ProcessFigures;
import io.silkkv.ops.bench.load.figures.StorageFigures;
import io.silkkv.ops.device.ScheduledThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One system under one workload, from the empty directory to the figures: pre-fill, settle, open
 * again, warm-up, settle, measure, drain. For one thread.
 */
final class EngineRun {
  private static final int ORACLE_SAMPLE = 64;
  private static final Path TASKS = Path.of("/proc/self/task");

  /** Enough to go from one to the next in both halves of a schedule. */
  private static final int WARM_UP_PHASES = 4;

  /** More than any device carries. */
  private static final long NO_LIMIT = 1L << 40;

  private final WorkerTask task;
  private final RunPlan plan;
  private final Workload workload;
  private final Opening opening;
  private final Consumer<WorkerMessage> parent;
  private final LongSupplier nanoClock;
  private final long initialKeys;
  private final Oracle oracle;
  private final SortedMap<String, String> notes = new TreeMap<>();

  /** Opens the system in its directory, again and again. */
  @FunctionalInterface
  interface Opening {
    /**
     * @param fixedRate bytes per second for systems with a fixed rate
     */
    MeasuredEngine open(long fixedRate) throws Exception;
  }

  /** Where the run waits for the parent, and asks for the probe. */
  @FunctionalInterface
  interface Gate {
    VolumeProbe.@Nullable Result pass() throws IOException, InterruptedException;
  }

  EngineRun(
      WorkerTask task, Opening opening, Consumer<WorkerMessage> parent, LongSupplier nanoClock) {
    this.task = task;
    this.plan = task.plan();
    this.workload = Workloads.create(task.workload());
    this.opening = opening;
    this.parent = parent;
    this.nanoClock = nanoClock;
    this.initialKeys = workload.keysIn(plan.prefillBytes(), plan.seed());
    this.oracle =
        new Oracle(
            workload.keyFormat(), new Values(plan.seed(), plan.compressedShare()), ORACLE_SAMPLE);
  }

  /**
   * Runs it all.
   *
   * @param gate passed between the warm-up and the measured phase
   */
  Measurement run(Gate gate) throws Exception {
    if (initialKeys > 0) {
      // A fixed rate is chosen for the load: with 30 MB/s the pre-fill would take minutes.
      try (MeasuredEngine engine = opening.open(NO_LIMIT)) {
        fill(new CountingTarget(engine));
        engine.flush();
        settle(engine, "after the pre-fill");
      }
    }
    try (MeasuredEngine engine = opening.open(task.fixedRate())) {
      settle(engine, "before the warm-up");
      CountingTarget target = new CountingTarget(engine);
      long warmed = warmUp(target);
      settle(engine, "before the measured phase");
      engine.beforeMeasuring();
      VolumeProbe.Result probe = gate.pass();
      if (probe != null) {
        engine.calibrate(probe.budget());
      }
      return measure(engine, target, warmed);
    }
  }

  private void fill(LoadTarget target) throws InterruptedException {
    say("pre-fill: %,d keys, %s", initialKeys, ByteSize.text(plan.prefillBytes()));
    LoadResult result =
        new ClosedLoop(nanoClock, LoadLimits.DEFAULT)
            .run(
                Double.POSITIVE_INFINITY,
                initialKeys,
                OperationSource.fill(plan.seed(), workload.sizes()),
                Driver.blocking(target, plan.threads()),
                oracle,
                Progress.Listener.none());
    check(result, "the pre-fill");
    oracle.alwaysPresent(initialKeys);
    say("pre-fill took %.1f s", result.seconds());
  }

  /** Latencies of a pre-fill or warm-up do not count, errors do. */
  private static void check(LoadResult result, String phase) {
    long errors = result.operations().stream().mapToLong(OpFigures::errors).sum();
    if (errors > 0) {
      throw new OpsException(
          ExitCode.FAULT,
          errors + " operations of " + phase + " failed, first: " + result.firstErrors());
    }
  }

  /**
   * The load goes the same way as later, through the same classes and from phase to phase: at the
   * first step elsewhere the JVM would throw away what it compiled.
   *
   * @return how many operations were sent
   */
  private long warmUp(CountingTarget target) throws InterruptedException {
    if (plan.warmUpSeconds() <= 0) {
      return 0;
    }
    say("warm-up: %.0f s", plan.warmUpSeconds());
    List<Phase> peak = List.of(new Phase(plan.warmUpSeconds() / WARM_UP_PHASES, workload.peak()));
    Schedule schedule =
        Schedule.of(peak, plan.warmUpSeconds(), Long.MAX_VALUE, plan.arrivals(), plan.seed());
    LoadResult result =
        load(target, schedule, plan.warmUpSeconds(), Long.MAX_VALUE, 0, unused -> {});
    check(result, "the warm-up");
    if (!plan.closed()) {
      return schedule.count();
    }
    return result.operations().stream().mapToLong(OpFigures::count).sum();
  }

  private LoadResult load(
      LoadTarget target,
      Schedule schedule,
      double seconds,
      long most,
      long first,
      Progress.Listener listener)
      throws InterruptedException {
    OperationSource source = workload.source(plan.seed(), initialKeys).startingAt(first);
    Driver driver = Driver.blocking(target, plan.threads());
    return plan.closed()
        ? new ClosedLoop(nanoClock, LoadLimits.DEFAULT)
            .run(seconds, most, source, driver, oracle, listener)
        : new OpenLoop(nanoClock, new ParkingPacer(nanoClock), LoadLimits.DEFAULT)
            .run(schedule, source, driver, oracle, listener);
  }

  private Measurement measure(MeasuredEngine engine, CountingTarget target, long first)
      throws Exception {
    ScheduledThreads compiler = ScheduledThreads.ofCompiler(TASKS);
    compiler.arrange();
    notes.put("compiler_threads_run", compiler.state());
    // The cache of the engine that was filled is dead now, and larger than all that comes.
    System.gc();
    say("measuring: %.0f s", plan.seconds());
    Schedule schedule =
        Schedule.of(
            workload.phases(), plan.seconds(), plan.operations(), plan.arrivals(), plan.seed());
    MeasuredEngine.Counters before = engine.counters();
    long putBefore = target.putBytes();
    long gotBefore = target.gotBytes();
    IoSeries io = IoSeries.start(engine);
    ProcessWatch watch = ProcessWatch.start();
    LoadResult result =
        load(
            target,
            schedule,
            plan.seconds(),
            plan.operations(),
            first,
            progress -> parent.accept(new WorkerMessage.Running(progress)));
    ProcessFigures process = watch.stop();
    SortedMap<String, List<Double>> traffic = io.stop();
    MeasuredEngine.Counters after = engine.counters();
    long debt = engine.debtBytes();
    long fileBytes = FileBytes.below(Path.of(task.directory()));
    Double drained = drain(engine);
    long written = engine.counters().writtenBytes() - before.writtenBytes();
    notes.put(
        "engine_stall_ms",
        Long.toString(TimeUnit.NANOSECONDS.toMillis(after.stallNanos() - before.stallNanos())));
    notes.putAll(engine.effectiveOptions());
    StorageFigures storage =
        new StorageFigures(
            debt,
            drained,
            ratio(written, target.putBytes() - putBefore),
            ratio(
                after.clientReadBytes() - before.clientReadBytes(), target.gotBytes() - gotBefore),
            ratio(fileBytes, Math.round(liveBytes(first + operationsOf(result)))));
    return new Measurement(
        task.label(),
        workload.name(),
        task.round(),
        result,
        process,
        storage,
        notes,
        traffic,
        List.of());
  }

  private static @Nullable Double ratio(long above, long below) {
    return below > 0 ? (double) above / below : null;
  }

  private static long operationsOf(LoadResult result) {
    return result.operations().stream().mapToLong(OpFigures::count).sum();
  }

  /** Keys and values that a reader can still find, by the averages of the workload. */
  private double liveBytes(long operations) {
    double keys = (double) initialKeys + operations * workload.recipe().keysPerOperation();
    return keys * workload.entryBytes(plan.seed());
  }

  private void settle(MeasuredEngine engine, String when) throws Exception {
    say("waiting for the tree to settle %s", when);
    Double seconds = Settling.await(engine::isSettled, nanoClock, plan.settleSeconds());
    if (seconds == null) {
      notes.put("settled_" + when.replace(' ', '_'), "not within the limit");
      say("the tree has not settled within %.0f s", plan.settleSeconds());
    }
  }

  /** Seconds until the engine had nothing left to do; null when it did not get there. */
  private @Nullable Double drain(MeasuredEngine engine) throws Exception {
    if (engine.debtNeverShrinks()) {
      return null;
    }
    say("waiting for the debt of %s to be worked off", ByteSize.text(engine.debtBytes()));
    Double seconds = Settling.await(engine::isIdle, nanoClock, plan.drainSeconds());
    if (seconds == null) {
      notes.put("drained", String.format(Locale.ROOT, "not within %.0f s", plan.drainSeconds()));
    }
    return seconds;
  }

  private void say(String format, Object... arguments) {
    parent.accept(new WorkerMessage.Stage(String.format(Locale.ROOT, format, arguments)));
  }
}
