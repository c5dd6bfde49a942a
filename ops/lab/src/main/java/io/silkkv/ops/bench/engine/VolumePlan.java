package io.silkkv.ops.bench.engine;

import io.silkkv.engine.volume.TablePlacement;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.bench.engine.VolumeWorker.Variant;
import io.silkkv.ops.bench.engine.VolumeWorker.Window;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Unit;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Gets on several limited devices in memory, with each way to place tables and beside one device.
 * Each engine has a process, devices and limits of its own, so they can read at the same time:
 * those with hot copies throughout, the others one after the other.
 *
 * @param limit of each device, in bytes per second
 */
public record VolumePlan(int volumes, long limit, long dataBytes, double seconds, long seed) {
  /** The part of the run that is reported, at its end and for skewed gets also at its start. */
  private static final int WINDOW_PART = 12;

  private static final String ONE = "one volume";
  private static final String HASH = "hash";
  private static final int WITHOUT_COPIES = 4;
  private static final Map<String, Variant> VARIANTS = new LinkedHashMap<>();

  static {
    VARIANTS.put(ONE, new Variant(TablePlacement.OVERLAP, false, false));
    VARIANTS.put(HASH, new Variant(TablePlacement.HASH, false, false));
    VARIANTS.put("round-robin", new Variant(TablePlacement.ROUND_ROBIN, false, false));
    VARIANTS.put("overlap", new Variant(TablePlacement.OVERLAP, false, false));
    VARIANTS.put("overlap, copies", new Variant(TablePlacement.OVERLAP, true, false));
    VARIANTS.put("overlap, copies, skewed", new Variant(TablePlacement.OVERLAP, true, true));
  }

  private record Running(String name, Variant variant, VolumeWorker.Calls engine) {}

  private record Gets(String name, VolumeWorker.Result result) {}

  /** The format of {@code --json}. */
  private record Placements(List<Gets> placements) {}

  /**
   * @throws OpsException naming the option that is out of range
   */
  public VolumePlan {
    Flags.within("--volumes", volumes, 2, Volumes.MOST);
    Flags.atLeast("--prefill", dataBytes, 4 * SpreadEngine.CACHE_BYTES);
    Flags.within("--seconds", seconds, 1, 86_400);
  }

  public Benchmark<?, ?> benchmark() {
    Step<Running, Gets> begin =
        (running, round) -> {
          if (running.variant().hotCopies()) {
            running.engine().begin();
          }
          return List.of();
        };
    Step<Running, Gets> end =
        (running, round) -> List.of(new Gets(running.name(), running.engine().measure()));
    return Benchmark.of(
        Scenario.of(List.copyOf(VARIANTS.keySet()), this::start, List.of(begin, end)),
        this::result);
  }

  private Running start(Site site, String name) throws IOException, InterruptedException {
    site.bench().note("filling the engine '%s' with %s", name, ByteSize.text(dataBytes));
    Variant variant = Objects.requireNonNull(VARIANTS.get(name));
    int count = name.equals(ONE) ? 1 : volumes;
    List<Path> directories = new ArrayList<>();
    List<ControlGroup> limits = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      // Twice the data, for compactions.
      Path device = site.ramDisk(site.directory().resolve(i + "/disk"), 2 * dataBytes / count);
      directories.add(device.resolve("engine"));
      // One group, with a limit for each device.
      limits.add(site.controlGroup("-" + List.copyOf(VARIANTS.keySet()).indexOf(name), device));
    }
    long millis = Math.round(seconds * 1000);
    var task =
        new VolumeWorker.Task(
            directories,
            variant,
            dataBytes,
            limit,
            variant.hotCopies() ? millis : millis / WITHOUT_COPIES,
            millis / WINDOW_PART,
            seed);
    Worker worker =
        site.worker(
            EngineSystems.launch(site.bench(), SpreadEngine.CACHE_BYTES, Progress.Listener.none()),
            VolumeWorker.class,
            task);
    limits.get(0).add(worker.pid());
    VolumeWorker.Calls engine = worker.as(VolumeWorker.Calls.class);
    for (ControlGroup group : limits) {
      group.limit(limit);
    }
    return new Running(name, variant, engine);
  }

  private Result result(Bench bench, List<Gets> all) {
    Sheet sheet =
        new Sheet(
            2,
            "gets",
            "placement",
            "tables",
            "gets/s",
            "to one",
            "to hash",
            "busiest/mean",
            "busiest/limit",
            "copies");
    for (Gets gets : all) {
      boolean skewed = Objects.requireNonNull(VARIANTS.get(gets.name())).skewed();
      BiConsumer<String, Window> row =
          (part, window) -> {
            var rates =
                window.readRates().stream().mapToDouble(Double::doubleValue).summaryStatistics();
            sheet.row(
                part,
                gets.name(),
                gets.result().tables(),
                Math.round(window.getsPerSecond()),
                all.stream()
                    .limit(2)
                    .map(
                        base ->
                            Unit.RATIO.text(
                                skewed
                                    ? Double.NaN
                                    : window.getsPerSecond()
                                        / base.result().last().getsPerSecond()))
                    .toList(),
                Unit.RATIO.text(rates.getMax() / rates.getAverage()),
                Unit.RATIO.text(rates.getMax() / limit),
                Unit.PERCENT.text(100 * window.copyShare()));
          };
      if (skewed) {
        row.accept("skewed, start", gets.result().first());
      }
      row.accept(skewed ? "skewed, end" : "uniform", gets.result().last());
    }
    Document document =
        new Document()
            .paragraph(Plural.of(volumes, "volume") + " of " + ByteSize.text(limit) + "/s");
    return Result.of(new Placements(all), document.table(sheet), true);
  }
}
