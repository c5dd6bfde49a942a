package io.silkkv.engine;

import io.silkkv.engine.MetamorphicHistory.Step;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.TestVolumes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/** Runs histories on many different engines; one that fails is made shorter as long as it fails. */
final class MetamorphicCheck {
  /** Engines with the default compaction for each history of many runs. */
  private static final int TIERED_ENGINES = 11;

  /** Engines with any options for each history of any writes. */
  private static final int OTHER_ENGINES = 8;

  /** Operations of each history. */
  static final int STEPS = 150;

  private static final List<EngineOption<?>> COMPACTION_OPTIONS =
      List.of(
          EngineOption.TARGET_FILE_BYTES,
          EngineOption.L0_COMPACTION_TRIGGER,
          EngineOption.SPACE_OVERHEAD_PERCENT,
          EngineOption.L0_STOP_WRITES,
          EngineOption.L0_OVERLAP_PERCENT,
          EngineOption.MAX_APPENDED_RUNS,
          EngineOption.LEVEL_BASE_BYTES,
          EngineOption.LEVEL_MULTIPLIER,
          EngineOption.LEVEL_MULTIPLIERS,
          EngineOption.MAX_JOB_BYTES,
          EngineOption.TOMBSTONE_PERCENT,
          EngineOption.FILE_TTL_SECONDS,
          EngineOption.BLOB_MIN_BYTES);

  /** How an engine is set up. */
  record Setup(EngineOptions options, long cacheBytes, TestVolumes.Layout volumes) {
    Setup(EngineOptions options, long cacheBytes) {
      this(options, cacheBytes, TestVolumes.Layout.ONE);
    }
  }

  private MetamorphicCheck() {}

  /** Makes histories from the seed and the numbers after it, and runs them on all processors. */
  static void run(long seed, int histories) {
    LongStream.range(seed, seed + histories).parallel().forEach(MetamorphicCheck::runOne);
  }

  private static void runOne(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Step> onManyRuns = MetamorphicHistory.onManyRuns(random, STEPS * 2 / 3);
    List<Step> any = MetamorphicHistory.random(random, STEPS);
    for (int set = 0; set < TIERED_ENGINES + OTHER_ENGINES; set++) {
      boolean tiered = set < TIERED_ENGINES;
      List<Step> steps = tiered ? onManyRuns : any;
      Setup plain = tiered ? tieredSetup(random) : randomSetup(random);
      Setup setup =
          set % 3 == 0
              ? new Setup(plain.options(), plain.cacheBytes(), TestVolumes.Layout.random(random))
              : plain;
      Throwable failure = failure(steps, setup, seed);
      if (failure != null) {
        throw new AssertionError(report(steps, setup, seed), failure);
      }
    }
  }

  /** Why a history fails; null when it does not. */
  static Throwable failure(List<Step> steps, Setup setup, long seed) {
    try (MetamorphicRun run = new MetamorphicRun(setup, seed)) {
      steps.forEach(run::step);
      run.finish();
      return null;
    } catch (AssertionError | RuntimeException e) {
      return e;
    }
  }

  /** What to repeat it with, and the shortest history that fails. */
  static String report(List<Step> steps, Setup setup, long seed) {
    StringBuilder text =
        new StringBuilder(
            "repeat it with -Dsilkkv.seed=" + seed + " -Dsilkkv.metamorphic.histories=1\n");
    text.append(setup).append('\n');
    List<Step> left = shrink(steps, setup, seed);
    text.append(left.size() + " steps of " + steps.size() + " are enough:\n");
    left.forEach(step -> text.append(step).append('\n'));
    return text.toString();
  }

  /** Leaves out pieces, then smaller pieces, as long as the rest still fails. */
  static List<Step> shrink(List<Step> failing, Setup setup, long seed) {
    List<Step> left = failing;
    for (int piece = left.size() / 2; piece > 0; piece /= 2) {
      int from = 0;
      while (from < left.size()) {
        List<Step> shorter = new ArrayList<>(left.subList(0, from));
        shorter.addAll(left.subList(Math.min(left.size(), from + piece), left.size()));
        if (failure(shorter, setup, seed) != null) {
          left = shorter;
        } else {
          from += piece;
        }
      }
    }
    return left;
  }

  /** The default compaction, with all options drawn that do not decide which tables it merges. */
  private static Setup tieredSetup(SplittableRandom random) {
    Setup drawn = randomSetup(random);
    Map<String, String> tiered = new HashMap<>();
    COMPACTION_OPTIONS.forEach(option -> tiered.put(option.key(), TieredLoad.OPTIONS.text(option)));
    EngineOptions.Builder options = drawn.options().with(tiered).toBuilder();
    if (random.nextBoolean()) {
      // The tree outgrows its base level, so deletes go to a middle level.
      options =
          options
              .set(EngineOption.LEVEL_BASE_BYTES, 8 << 10)
              .set(EngineOption.TARGET_FILE_BYTES, 2 << 10);
    }
    return new Setup(options.build(), drawn.cacheBytes());
  }

  static Setup randomSetup(SplittableRandom random) {
    int trigger = 1 + random.nextInt(5);
    List<Integer> multipliers = new ArrayList<>();
    for (int i = random.nextInt(6); i > 0; i--) {
      multipliers.add(random.nextInt(3) == 0 ? 0 : 2 + random.nextInt(4));
    }
    EngineOptions options =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.MEMTABLE_BYTES, pick(random, 1 << 10, 4 << 10, 16 << 10, 1 << 20))
            .set(EngineOption.MAX_WAITING_MEMTABLES, 1 + random.nextInt(4))
            .set(EngineOption.BLOCK_BYTES, pick(random, 64, 256, 4096))
            .set(EngineOption.BLOOM_BITS_PER_KEY, pick(random, 0, 4, 10))
            .set(EngineOption.BLOOM_BITS_PER_KEY_LAST, pick(random, 0, 10))
            .set(EngineOption.PREFIXES, prefixes(random))
            .set(
                EngineOption.COMPRESSION,
                new TierCompression(compression(random), compression(random), compression(random)))
            .set(EngineOption.DICTIONARY_BYTES, pick(random, 0, 0, 0, 1 << 10))
            .set(EngineOption.TARGET_FILE_BYTES, pick(random, 1 << 10, 2 << 10, 8 << 10, 1 << 20))
            .set(EngineOption.L0_COMPACTION_TRIGGER, trigger == 4 ? 0 : trigger)
            .set(EngineOption.SPACE_OVERHEAD_PERCENT, pick(random, 0, 10, 30, 30))
            .set(EngineOption.L0_STOP_WRITES, trigger + 1 + random.nextInt(pick(random, 6, 40)))
            .set(EngineOption.L0_OVERLAP_PERCENT, pick(random, 0, 40, 100))
            .set(EngineOption.MAX_APPENDED_RUNS, random.nextInt(5))
            .set(EngineOption.LEVEL_BASE_BYTES, pick(random, 1 << 10, 4 << 10, 16 << 10, 1 << 20))
            .set(EngineOption.LEVEL_MULTIPLIER, 2 + random.nextInt(9))
            .set(EngineOption.LEVEL_MULTIPLIERS, multipliers)
            .set(EngineOption.MAX_JOB_BYTES, pick(random, 1 << 10, 16 << 10, 1 << 20))
            .set(EngineOption.MAX_L0_JOBS, 1 + random.nextInt(3))
            .set(EngineOption.MAX_SUB_JOBS, 1 + random.nextInt(5))
            .set(EngineOption.MAX_DEEP_JOBS, 1 + random.nextInt(3))
            .set(EngineOption.TOMBSTONE_PERCENT, pick(random, 0, 1, 100))
            .set(EngineOption.FILE_TTL_SECONDS, pick(random, 0, 5, 50))
            .set(EngineOption.SCRUB_PERIOD_SECONDS, pick(random, 0, 10))
            .set(EngineOption.FLUSH_AGE_SECONDS, pick(random, 0, 30))
            .set(EngineOption.DELETE_BYTES_PER_SECOND, pick(random, 0, 1 << 10))
            .set(EngineOption.BLOB_MIN_BYTES, pick(random, 0, 1, 30, 500))
            .set(EngineOption.KEY_VERSIONS, random.nextBoolean())
            .set(EngineOption.MANIFEST_ROLL_BYTES, pick(random, 1 << 10, 64 << 10))
            .build();
    return new Setup(options, pick(random, 0, 4 << 10, 1 << 20));
  }

  private static PrefixRule prefixes(SplittableRandom random) {
    return switch (random.nextInt(3)) {
      case 0 -> PrefixRule.length(1 + random.nextInt(3));
      case 1 -> PrefixRule.upTo((byte) random.nextInt(256));
      default -> PrefixRule.NONE;
    };
  }

  private static Compression compression(SplittableRandom random) {
    List<Compression> all = List.of(Compression.values());
    return all.get(random.nextInt(all.size()));
  }

  private static int pick(SplittableRandom random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
