package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Flags;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one call of {@code bench speed} measures.
 *
 * @param steps which
 * @param rounds turns of each system in each step
 * @param keys of the data with values of 100 B
 * @param largeKeys of the data with values of 1 KiB
 * @param seconds length of a turn that reads
 * @param directory on the disk to measure; null for that of temporary files
 */
public record SpeedPlan(
    Set<SpeedStep> steps,
    int rounds,
    long keys,
    long largeKeys,
    double seconds,
    @Nullable Path directory) {
  private static final long MIB = 1 << 20;
  private static final int MEMTABLES = 2;

  /** For flushes and compactions; SilkKV has as many. */
  private static final int BACKGROUND_THREADS = 3;

  /** Filters, indexes and the bookkeeping of blocks come on top of keys and values. */
  private static final double CACHE_FOR_ALL = 1.5;

  public SpeedPlan {
    if (rounds < 1 || rounds > 100 || !(seconds >= 0.1 && seconds <= 3600)) {
      throw Flags.bad("--rounds must be 1 to 100 and --seconds 0.1 to 3600");
    }
    if (keys < 10_000 || largeKeys < 10_000) {
      throw Flags.bad("--keys and --large-keys must be at least 10000: fewer say nothing");
    }
  }

  /**
   * A plan from what was typed.
   *
   * @param labels of steps; none for all
   * @throws OpsException naming the option that is unknown or out of range
   */
  public static SpeedPlan of(
      List<String> labels,
      int rounds,
      long keys,
      long largeKeys,
      double seconds,
      @Nullable Path directory) {
    Set<SpeedStep> steps = EnumSet.noneOf(SpeedStep.class);
    labels.forEach(label -> steps.add(Choice.of("--only", label, SpeedStep.byLabel())));
    return new SpeedPlan(
        steps.isEmpty() ? EnumSet.allOf(SpeedStep.class) : steps,
        rounds,
        keys,
        largeKeys,
        seconds,
        directory);
  }

  /** Values of 100 B. */
  StepData small() {
    return new StepData(StepData.KeyStyle.HASHED, keys, 100, 1);
  }

  /** Values of 1 KiB. */
  StepData large() {
    return new StepData(StepData.KeyStyle.HASHED, largeKeys, 1024, 1);
  }

  /** Values of 16 KiB; a quarter as many bytes as those of 1 KiB. */
  StepData blobs() {
    return new StepData(StepData.KeyStyle.HASHED, largeKeys / 64, 16 << 10, 1);
  }

  /** Everything fits into the cache. */
  EngineSettings cached() {
    return settings((long) (CACHE_FOR_ALL * small().liveBytes()));
  }

  /** A quarter fits; a cache of less than 1 MiB is none. */
  EngineSettings uncached() {
    return settings(Math.max(MIB, small().liveBytes() / 4));
  }

  /** For fills, where the cache plays no part, and for reads of large values. */
  EngineSettings filling() {
    return settings(64 * MIB);
  }

  private static EngineSettings settings(long cacheBytes) {
    return new EngineSettings(
        64 * MIB,
        MEMTABLES,
        cacheBytes,
        BACKGROUND_THREADS,
        true,
        0,
        TableCompression.NONE,
        0,
        0,
        true,
        0,
        true,
        0,
        0);
  }
}
