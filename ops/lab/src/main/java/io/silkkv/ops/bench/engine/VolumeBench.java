package io.silkkv.ops.bench.engine;

import io.silkkv.engine.volume.TablePlacement;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.ops.bench.engine.VolumeWorker.Variant;
import io.silkkv.ops.bench.engine.VolumeWorker.Window;
import io.silkkv.ops.device.BlockDevice;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.device.Leftovers;
import io.silkkv.ops.device.RamDisk;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Gets on several limited devices in memory, with each way to place tables and beside one device.
 * Each engine has a process and limits of its own, so they can run at the same time: those with hot
 * copies throughout, the others one after the other. For one thread.
 */
public final class VolumeBench {
  /** The part of the run that is reported, at its end and for skewed gets also at its start. */
  private static final int WINDOW_PART = 12;

  private final Plan plan;
  private final Consumer<String> progress;

  /**
   * What to measure.
   *
   * @param limit of each device, in bytes per second
   */
  public record Plan(int volumes, long limit, long dataBytes, double seconds, long seed) {
    /**
     * @throws OpsException naming the option that is out of range
     */
    public Plan {
      require(volumes >= 2 && volumes <= Volumes.MOST, "--volumes must be 2 to " + Volumes.MOST);
      require(dataBytes >= 4 * SpreadEngine.CACHE_BYTES, "--prefill must be at least 16MiB");
      require(seconds >= 1 && seconds <= 86_400, "--seconds must be 1 to 86400");
    }

    private static void require(boolean holds, String message) {
      if (!holds) {
        throw new OpsException(ExitCode.BAD_INPUT, message);
      }
    }
  }

  private record Setup(String name, boolean spread, Variant variant) {}

  private record Running(Setup setup, WorkerJvm jvm, List<ControlGroup> limits) {}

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

  public VolumeBench(Plan plan, Consumer<String> progress) {
    this.plan = plan;
    this.progress = progress;
  }

  /** Returns the table of results. */
  public String run(Launcher launcher) throws IOException, InterruptedException {
    try (Leftovers leftovers = new Leftovers(progress)) {
      List<Path> devices = makeDevices(leftovers);
      progress.accept("filling the engines with " + ByteSize.text(plan.dataBytes()) + " each");
      List<Running> all = new ArrayList<>();
      for (Setup setup : Stream.concat(BASELINES.stream(), WITH_COPIES.stream()).toList()) {
        all.add(start(launcher, setup, devices, all.size(), leftovers));
      }
      for (Running each : all) {
        var unused = each.jvm().hear();
      }
      progress.accept("reading for " + plan.seconds() + " s");
      for (Running each : all.subList(BASELINES.size(), all.size())) {
        go(each);
      }
      List<VolumeWorker.Result> results = new ArrayList<>();
      for (Running each : all) {
        if (BASELINES.contains(each.setup())) {
          go(each);
        }
        results.add(WorkerMessage.GSON.fromJson(each.jvm().hear(), VolumeWorker.Result.class));
      }
      return text(all, results);
    }
  }

  private List<Path> makeDevices(Leftovers leftovers) throws IOException, InterruptedException {
    List<Path> devices = new ArrayList<>();
    int spread = BASELINES.size() + WITH_COPIES.size() - 1;
    for (int i = 0; i < plan.volumes(); i++) {
      Path root = Files.createTempDirectory("silkkv-bench-");
      leftovers.add("directory " + root, () -> LocalCluster.deleteTree(root));
      RamDisk disk = RamDisk.measured(root);
      leftovers.add("the RAM disk in " + root, disk::remove);
      // Twice the data, for compactions; the first also has the engine with one volume.
      disk.create(
          2 * (plan.dataBytes() * spread / plan.volumes() + (i == 0 ? plan.dataBytes() : 0)));
      devices.add(disk.directory());
    }
    return devices;
  }

  private Running start(
      Launcher launcher, Setup setup, List<Path> devices, int number, Leftovers leftovers)
      throws IOException {
    List<Path> own = setup.spread() ? devices : devices.subList(0, 1);
    String name = "silkkv-bench-" + ProcessHandle.current().pid() + "-" + number;
    List<ControlGroup> limits = new ArrayList<>();
    for (Path device : own) {
      // One group, with a limit for each device.
      var group =
          ControlGroup.create(
              Files.readAllLines(Path.of("/proc/mounts")), name, BlockDevice.of(device));
      leftovers.add("the control group " + group, group::close);
      limits.add(group);
    }
    WorkerJvm jvm = WorkerJvm.start(launcher, "bench-volume-worker", SpreadEngine.CACHE_BYTES);
    leftovers.add("process " + jvm.pid(), jvm::kill);
    limits.get(0).add(jvm.pid());
    long millis = Math.round(plan.seconds() * 1000);
    jvm.say(
        WorkerMessage.GSON.toJson(
            new VolumeWorker.Task(
                own.stream().map(device -> device.resolve(name).toString()).toList(),
                setup.variant(),
                plan.dataBytes(),
                plan.limit(),
                BASELINES.contains(setup) ? millis / BASELINES.size() : millis,
                millis / WINDOW_PART,
                plan.seed())));
    return new Running(setup, jvm, limits);
  }

  private void go(Running engine) throws IOException {
    for (ControlGroup group : engine.limits()) {
      group.limit(plan.limit());
    }
    engine.jvm().say(WorkerMessage.GO);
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
                ratio(rates.getMax(), (double) plan.limit()),
                String.format(Locale.ROOT, "%.1f%%", 100 * window.copyShare()));
          });
    }
    return plan.volumes() + " volumes of " + ByteSize.text(plan.limit()) + "/s\n" + table;
  }

  private static String ratio(double one, double other) {
    return other > 0 ? String.format(Locale.ROOT, "%.2f", one / other) : "-";
  }
}
