package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.device.Leftovers;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * How much disk the same data takes in SilkKV's engine and in RocksDB: each data set with each
 * variant, when all of it was merged into the last level, and what overwriting leaves behind in a
 * tree that settled by itself. For one thread.
 */
public final class SpaceBench {
  private static final double SETTLE_SECONDS = 600;

  /** How often every key is overwritten, on average. */
  private static final int OVERWRITES = 3;

  private final SpacePlan plan;
  private final RunProgress progress;

  /** Writes a data set into an open engine. */
  @FunctionalInterface
  private interface Writer {
    /** Returns the bytes of its keys and values. */
    long write(StepProcess system) throws IOException, InterruptedException;
  }

  /**
   * Everything, for a file.
   *
   * @param sets one per data set
   * @param overwriteSpaceAmp bytes on disk per byte of live data, by system
   */
  record Report(List<SpaceFigures> sets, Map<String, Double> overwriteSpaceAmp) {}

  /**
   * @throws io.silkkv.ops.base.OpsException naming the option that is out of range
   */
  public SpaceBench(SpaceOptions options, RunProgress progress) {
    this.plan = options.plan();
    this.progress = progress;
  }

  /**
   * Measures.
   *
   * @param width characters per line of the tables
   */
  public SuiteResult run(Launcher launcher, int width) throws IOException, InterruptedException {
    Files.createDirectories(plan.directory());
    Path root = Files.createTempDirectory(plan.directory(), "silkkv-space-");
    try (Leftovers leftovers = new Leftovers(progress::note)) {
      leftovers.add("directory " + root, () -> LocalCluster.deleteTree(root));
      EngineSettings largest = SpaceVariant.SILKKV.settings(0);
      List<StepProcess> systems = new ArrayList<>();
      for (String system : List.of(SpeedBench.OURS, SpeedBench.THEIRS)) {
        StepProcess process = StepProcess.start(launcher, system, largest);
        leftovers.add("the process of " + system, process::kill);
        systems.add(process);
      }
      List<SpaceFigures> sets = new ArrayList<>();
      for (Map.Entry<String, Writer> set : sets().entrySet()) {
        sets.add(measure(set.getKey(), set.getValue(), systems, root));
      }
      Report report = new Report(sets, overwrite(systems, root));
      return new SuiteResult(
          SpaceTable.text(report, width),
          WorkerMessage.GSON.toJson(report) + "\n",
          sets.stream().allMatch(SpaceFigures::met) && SpaceTable.overwriteMet(report));
    }
  }

  private Map<String, Writer> sets() {
    Map<String, Writer> sets = new LinkedHashMap<>();
    sets.put("random", system -> fill(system, plan.random()));
    Path packages = plan.packages();
    if (packages != null) {
      sets.put(
          "packages",
          system -> system.ask(StepOrder.load(packages.toAbsolutePath().toString())).liveBytes());
    }
    sets.put("small", system -> fill(system, plan.small()));
    return sets;
  }

  private static long fill(StepProcess system, StepData data)
      throws IOException, InterruptedException {
    return system.ask(StepOrder.write(StepOrder.Kind.FILL, data)).liveBytes();
  }

  private SpaceFigures measure(String set, Writer writer, List<StepProcess> systems, Path root)
      throws IOException, InterruptedException {
    Map<SpaceVariant, Long> bytes = new EnumMap<>(SpaceVariant.class);
    long live = 0;
    for (SpaceVariant variant : SpaceVariant.values()) {
      StepProcess system = systems.get(variant.ours() ? 0 : 1);
      Path directory = root.resolve(set + "-" + variant.label());
      system.open(directory.toString(), variant.settings(0));
      live = writer.write(system);
      system.ask(StepOrder.of(StepOrder.Kind.FLUSH));
      // Each has its own way of merging what is left into the last level.
      if (variant.ours()) {
        system.open(directory.toString(), variant.settings(1));
      } else {
        system.ask(StepOrder.of(StepOrder.Kind.COMPACT));
      }
      StepAnswer merged = system.ask(StepOrder.await(StepOrder.Kind.SETTLE, SETTLE_SECONDS));
      bytes.put(variant, merged.fileBytes());
      progress.note(
          String.format(
              Locale.ROOT,
              "  %-9s %-22s %,14d of %,d bytes",
              set,
              variant.label(),
              merged.fileBytes(),
              live));
      close(system, root, directory);
    }
    return new SpaceFigures(set, live, bytes);
  }

  /** Opens an empty engine elsewhere, so that the files of the last one can go. */
  private static void close(StepProcess system, Path root, Path directory)
      throws IOException, InterruptedException {
    Path empty = Files.createTempDirectory(root, "empty-");
    system.open(empty.toString(), SpaceVariant.SILKKV.settings(0));
    LocalCluster.deleteTree(directory);
  }

  private Map<String, Double> overwrite(List<StepProcess> systems, Path root)
      throws IOException, InterruptedException {
    Map<String, Double> amplification = new LinkedHashMap<>();
    StepData data = plan.overwritten();
    for (StepProcess system : systems) {
      Path directory = root.resolve("overwrite-" + system.system());
      system.open(directory.toString(), SpaceVariant.SILKKV_RAW.settings(0));
      system.ask(StepOrder.write(StepOrder.Kind.FILL, data));
      for (int i = 0; i < OVERWRITES; i++) {
        system.ask(StepOrder.write(StepOrder.Kind.OVERWRITE, data));
      }
      StepAnswer settled = system.ask(StepOrder.await(StepOrder.Kind.SETTLE, SETTLE_SECONDS));
      amplification.put(system.system(), (double) settled.fileBytes() / data.liveBytes());
      progress.note(
          String.format(
              Locale.ROOT,
              "  overwrite %-22s %,14d of %,d bytes, settled after %.1f s",
              system.system(),
              settled.fileBytes(),
              data.liveBytes(),
              settled.seconds()));
      close(system, root, directory);
    }
    return amplification;
  }
}
