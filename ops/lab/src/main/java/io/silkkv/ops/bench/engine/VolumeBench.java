package io.silkkv.ops.bench.engine;

import io.silkkv.engine.volume.TablePlacement;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.ops.bench.engine.VolumeWorker.Variant;
import io.silkkv.ops.bench.engine.VolumeWorker.Window;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Gets on several limited devices in memory, with each way to place tables and beside one device.
 * Each engine has a process and limits of its own, so they can run at the same time: those with hot
 * copies throughout, the others one after the other.
 *
 * @param limit of each device, in bytes per second
 */
public record VolumeBench(int volumes, long limit, long dataBytes, double seconds, long seed)
    implements Benchmark {
  /** The part of the run that is reported, at its end and for skewed gets also at its start. */
  private static final int WINDOW_PART = 12;

  private record Setup(String name, boolean spread, Variant variant) {}

  private record Running(Setup setup, Worker worker, List<ControlGroup> limits) {}

  private static final List<Setup> BASELINES =
      List.of(
          new Setup("one volume", false, new Variant(TablePlacement.OVERLAP, false, false)),
          new Setup("hash", true, new Variant(TablePlacement.HASH, false, false)),
          new Setup("round-robin", true, new Variant(TablePlacement.ROUND_ROBIN, false, false)),
          new Setup("overlap", true, new Variant(TablePlacement.OVERLAP, false, false)));

  private static final List<Setup> WITH_COPIES =
      List.of(
          new Setup("overlap, copies", true, new Variant(TablePlacement.OVERLAP, true, false)),
          new Setup("overlap, copies", true, new Variant(TablePlacement.OVERLAP, true, true)));

  /**
   * @throws OpsException naming the option that is out of range
   */
  public VolumeBench {
    Flags.within("--volumes", volumes, 2, Volumes.MOST);
    Flags.atLeast("--prefill", dataBytes, 4 * SpreadEngine.CACHE_BYTES);
    Flags.within("--seconds", seconds, 1, 86_400);
  }

  @Override
  public Verdict run(Bench bench) throws IOException, InterruptedException {
    ExecutorService baselines = Executors.newSingleThreadExecutor();
    ExecutorService others = Executors.newCachedThreadPool();
    try (Site site = bench.site()) {
      List<Path> devices = new ArrayList<>();
      int spread = BASELINES.size() + WITH_COPIES.size() - 1;
      for (int i = 0; i < volumes; i++) {
        // Twice the data, for compactions; the first also has the engine with one volume.
        long bytes = 2 * (dataBytes * spread / volumes + (i == 0 ? dataBytes : 0));
        devices.add(site.ramDisk(site.directory().resolve(i + "/disk"), bytes));
      }
      bench.note("filling the engines with %s each", ByteSize.text(dataBytes));
      List<Running> all = new ArrayList<>();
      for (Setup setup : Stream.concat(BASELINES.stream(), WITH_COPIES.stream()).toList()) {
        all.add(start(site, setup, devices, "-" + all.size()));
      }
      for (Running each : all) {
        each.worker().awaitStart();
      }
      bench.note("reading for %s s", seconds);
      List<Future<VolumeWorker.Result>> answers =
          all.stream()
              .map(
                  each ->
                      (BASELINES.contains(each.setup()) ? baselines : others)
                          .submit(() -> read(each)))
              .toList();
      List<VolumeWorker.Result> results = new ArrayList<>();
      for (Future<VolumeWorker.Result> answer : answers) {
        results.add(answer.get());
      }
      return Verdict.of(text(all, results));
    } catch (ExecutionException e) {
      throw new OpsException(ExitCode.FAULT, "an engine failed: " + e.getCause(), e);
    } finally {
      baselines.shutdownNow();
      others.shutdownNow();
    }
  }

  private Running start(Site site, Setup setup, List<Path> devices, String suffix)
      throws IOException {
    List<Path> own = setup.spread() ? devices : devices.subList(0, 1);
    List<ControlGroup> limits = new ArrayList<>();
    for (Path device : own) {
      // One group, with a limit for each device.
      limits.add(site.controlGroup(suffix, device));
    }
    long millis = Math.round(seconds * 1000);
    Worker worker =
        site.worker(
            EngineSystems.launch(site.bench(), SpreadEngine.CACHE_BYTES, Progress.Listener.none()),
            VolumeWorker.class,
            new VolumeWorker.Task(
                own.stream().map(device -> device.resolve("engine" + suffix)).toList(),
                setup.variant(),
                dataBytes,
                limit,
                BASELINES.contains(setup) ? millis / BASELINES.size() : millis,
                millis / WINDOW_PART,
                seed));
    limits.get(0).add(worker.pid());
    return new Running(setup, worker, limits);
  }

  private VolumeWorker.Result read(Running engine) throws IOException, InterruptedException {
    for (ControlGroup group : engine.limits()) {
      group.limit(limit);
    }
    return engine.worker().as(VolumeWorker.Calls.class).measure();
  }

  private String text(List<Running> all, List<VolumeWorker.Result> results) {
    Table table =
        new Table(
            "GETS",
            "PLACEMENT",
            "TABLES",
            "GETS/S",
            "TO ONE",
            "TO HASH",
            "BUSIEST/MEAN",
            "BUSIEST/LIMIT",
            "COPIES");
    for (int i = 0; i < all.size(); i++) {
      Setup setup = all.get(i).setup();
      VolumeWorker.Result result = results.get(i);
      Map<String, Window> windows = new LinkedHashMap<>();
      boolean skewed = setup.variant().skewed();
      if (skewed) {
        windows.put("skewed, start", result.first());
      }
      windows.put(skewed ? "skewed, end" : "uniform", result.last());
      windows.forEach(
          (gets, window) -> {
            var rates =
                window.readRates().stream().mapToDouble(Double::doubleValue).summaryStatistics();
            table.row(
                gets,
                setup.name(),
                result.tables(),
                Math.round(window.getsPerSecond()),
                skewed ? "-" : ratio(window.getsPerSecond(), results.get(0).last().getsPerSecond()),
                skewed ? "-" : ratio(window.getsPerSecond(), results.get(1).last().getsPerSecond()),
                ratio(rates.getMax(), rates.getAverage()),
                ratio(rates.getMax(), (double) limit),
                String.format(Locale.ROOT, "%.1f%%", 100 * window.copyShare()));
          });
    }
    return Plural.of(volumes, "volume") + " of " + ByteSize.text(limit) + "/s\n" + table;
  }

  private static String ratio(double one, double other) {
    return other > 0 ? String.format(Locale.ROOT, "%.2f", one / other) : "-";
  }
}
