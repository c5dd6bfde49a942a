package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How much disk the same data takes in SilkKV's engine and in RocksDB: each data set with each
 * variant, when all of it was merged into the last level, and what overwriting leaves behind in a
 * tree that settled by itself.
 */
public final class SpaceSteps {
  private static final double HALF = 0.5;

  /** How often every key is overwritten, on average. */
  private static final int OVERWRITES = 3;

  /** Writes a data set into an open engine, and returns the bytes of its keys and values. */
  @FunctionalInterface
  private interface Writer {
    long write(EngineSteps system) throws IOException, InterruptedException;
  }

  /**
   * @param variant null for the tree that was overwritten
   */
  private record Size(
      String set, String system, @Nullable SpaceVariant variant, long live, long bytes) {}

  private SpaceSteps() {}

  /**
   * @param keys of the random set
   * @param packages load file of the second set; null to leave it out
   * @param disk where the files are written; null is the directory of temporary files
   */
  public static Benchmark<?, ?> benchmark(long keys, @Nullable Path packages, @Nullable Path disk) {
    Map<String, Writer> sets = new LinkedHashMap<>();
    sets.put(
        "random",
        system -> system.fill(new StepData(StepData.KeyStyle.HASHED, keys, 400, HALF)).liveBytes());
    if (packages != null) {
      sets.put("packages", system -> system.load(packages.toAbsolutePath()));
    }
    sets.put(
        "small",
        system ->
            system.fill(new StepData(StepData.KeyStyle.NUMBERED, 8 * keys, 20, HALF)).liveBytes());
    List<Step<SteppedEngine, Size>> steps = new ArrayList<>();
    sets.forEach(
        (set, writer) ->
            Stream.of(SpaceVariant.values())
                .forEach(variant -> steps.add(merged(set, variant, writer))));
    steps.add(
        (engine, round) ->
            overwritten(engine, new StepData(StepData.KeyStyle.HASHED, 4 * keys, 1024, 1)));
    return Benchmark.of(
        SteppedEngine.scenario(disk, SpaceVariant.SILKKV.settings(0), steps), SpaceSteps::result);
  }

  /** Only the system of the variant takes it. */
  private static Step<SteppedEngine, Size> merged(String set, SpaceVariant variant, Writer writer) {
    return (engine, round) -> {
      if (variant.ours() != engine.name().equals(SteppedEngine.OURS)) {
        return List.of();
      }
      engine.steps().open(engine.files(), variant.settings(0));
      long live = writer.write(engine.steps());
      engine.steps().flush();
      // Each has its own way of merging what is left into the last level.
      if (variant.ours()) {
        engine.steps().open(engine.files(), variant.settings(1));
      } else {
        engine.steps().compact();
      }
      return settled(engine, set, variant, live);
    };
  }

  private static List<Size> overwritten(SteppedEngine engine, StepData data)
      throws IOException, InterruptedException {
    engine.steps().open(engine.files(), SpaceVariant.SILKKV_RAW.settings(0));
    engine.steps().fill(data);
    for (int i = 0; i < OVERWRITES; i++) {
      engine.steps().overwrite(data);
    }
    return settled(engine, "overwrite", null, data.liveBytes());
  }

  private static List<Size> settled(
      SteppedEngine engine, String set, @Nullable SpaceVariant variant, long live)
      throws IOException, InterruptedException {
    long bytes = engine.steps().settle().fileBytes();
    engine
        .site()
        .bench()
        .note(
            "  %-32s %,14d of %,d bytes",
            set + " " + (variant == null ? engine.name() : variant.label()), bytes, live);
    engine.clear();
    return List.of(new Size(set, engine.name(), variant, live, bytes));
  }

  private static Result result(Bench bench, List<Size> sizes) {
    Map<String, SpaceFigures> sets = new LinkedHashMap<>();
    Map<String, Double> amplification = new LinkedHashMap<>();
    for (Size size : sizes) {
      SpaceVariant variant = size.variant();
      if (variant == null) {
        amplification.put(size.system(), (double) size.bytes() / size.live());
      } else {
        sets.computeIfAbsent(
                size.set(), set -> new SpaceFigures(set, size.live(), Map.of(variant, 0L)))
            .fileBytes()
            .put(variant, size.bytes());
      }
    }
    return new SpaceReport(List.copyOf(sets.values()), amplification).result();
  }
}
