package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How much disk the same data takes in SilkKV's engine and in RocksDB: each data set with each
 * variant, when all of it was merged into the last level, and what overwriting leaves behind in a
 * tree that settled by itself.
 *
 * @param keys of the random set
 * @param packages load file of the second set; null to leave it out
 * @param directory where the files are written; null is the one for temporary files
 */
record SpaceBench(long keys, @Nullable Path packages, @Nullable Path directory)
    implements Benchmark {
  private static final double HALF = 0.5;

  /** How often every key is overwritten, on average. */
  private static final int OVERWRITES = 3;

  /** Writes a data set into an open engine. */
  @FunctionalInterface
  private interface Writer {
    /** Returns the bytes of its keys and values. */
    long write(EngineSteps system) throws IOException, InterruptedException;
  }

  /**
   * Everything, for a file.
   *
   * @param sets one per data set
   * @param overwriteSpaceAmp bytes on disk per byte of live data, by system
   */
  record Report(List<SpaceFigures> sets, Map<String, Double> overwriteSpaceAmp) {}

  @Override
  public Verdict run(Bench bench) throws IOException, InterruptedException {
    try (Site site = bench.site(directory)) {
      Map<String, EngineSteps> systems = new LinkedHashMap<>();
      for (String system : List.of(SpeedBench.OURS, SpeedBench.THEIRS)) {
        systems.put(system, EngineSteps.start(site, system, SpaceVariant.SILKKV.settings(0)));
      }
      List<SpaceFigures> sets = new ArrayList<>();
      StepData random = new StepData(StepData.KeyStyle.HASHED, keys, 400, HALF);
      sets.add(measure(site, systems, "random", system -> system.fill(random).liveBytes()));
      Path file = packages;
      if (file != null) {
        sets.add(measure(site, systems, "packages", system -> system.load(file.toAbsolutePath())));
      }
      StepData small = new StepData(StepData.KeyStyle.NUMBERED, 8 * keys, 20, HALF);
      sets.add(measure(site, systems, "small", system -> system.fill(small).liveBytes()));
      Map<String, Double> amplification = new LinkedHashMap<>();
      for (Map.Entry<String, EngineSteps> system : systems.entrySet()) {
        amplification.put(system.getKey(), overwrite(site, system.getKey(), system.getValue()));
      }
      Report report = new Report(sets, amplification);
      bench.writeJson(report);
      return new Verdict(
          SpaceTable.text(report, bench.width()),
          sets.stream().allMatch(SpaceFigures::met) && SpaceTable.overwriteMet(report));
    }
  }

  private static SpaceFigures measure(
      Site site, Map<String, EngineSteps> systems, String set, Writer writer)
      throws IOException, InterruptedException {
    Map<SpaceVariant, Long> bytes = new EnumMap<>(SpaceVariant.class);
    Path files = site.directory().resolve("engine");
    long live = 0;
    for (SpaceVariant variant : SpaceVariant.values()) {
      EngineSteps system =
          Objects.requireNonNull(systems.get(variant.ours() ? SpeedBench.OURS : SpeedBench.THEIRS));
      system.open(files, variant.settings(0));
      live = writer.write(system);
      system.flush();
      // Each has its own way of merging what is left into the last level.
      if (variant.ours()) {
        system.open(files, variant.settings(1));
      } else {
        system.compact();
      }
      bytes.put(variant, settledBytes(site, system, files, set + " " + variant.label(), live));
    }
    return new SpaceFigures(set, live, bytes);
  }

  /** Returns bytes on disk per live byte. */
  private double overwrite(Site site, String name, EngineSteps system)
      throws IOException, InterruptedException {
    StepData data = new StepData(StepData.KeyStyle.HASHED, 4 * keys, 1024, 1);
    Path files = site.directory().resolve("engine");
    system.open(files, SpaceVariant.SILKKV_RAW.settings(0));
    system.fill(data);
    for (int i = 0; i < OVERWRITES; i++) {
      system.overwrite(data);
    }
    return (double) settledBytes(site, system, files, "overwrite " + name, data.liveBytes())
        / data.liveBytes();
  }

  /** Closes the engine, and deletes its files. */
  private static long settledBytes(
      Site site, EngineSteps system, Path files, String what, long live)
      throws IOException, InterruptedException {
    long bytes = system.settle().fileBytes();
    site.bench().note("  %-32s %,14d of %,d bytes", what, bytes, live);
    system.close();
    LocalCluster.deleteTree(files);
    return bytes;
  }
}
