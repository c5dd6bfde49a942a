package io.silkkv.engine.setting;

import static io.silkkv.engine.setting.ValueType.count;
import static io.silkkv.engine.setting.ValueType.flag;
import static io.silkkv.engine.setting.ValueType.percent;
import static io.silkkv.engine.setting.ValueType.rate;
import static io.silkkv.engine.setting.ValueType.seconds;
import static io.silkkv.engine.setting.ValueType.size;

import io.silkkv.engine.api.PrefixRule;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Every option of an engine, declared once. {@code engine.options}, the admin call and the status
 * follow from the declaration. Code reads a value with {@code EngineOptions.get}.
 */
public final class EngineOption<T> extends Declaration<T> {
  public static final Catalog<EngineOption<?>> CATALOG = new Catalog<>("engine option");

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  /** In seconds; fits the nanoseconds of a clock. */
  private static final long HUNDRED_YEARS = TimeUnit.DAYS.toSeconds(100 * 365);

  public static final EngineOption<Long> MEMTABLE_BYTES =
      live(
          "memtable-bytes",
          size(KIB),
          "64MiB",
          "Size at which a memtable is flushed, from the next memtable on.");
  public static final EngineOption<Integer> MAX_WAITING_MEMTABLES =
      live(
          "max-waiting-memtables",
          count(1, 64),
          "4",
          "Memtables that may wait for their flush before new writes are refused.");
  public static final EngineOption<Integer> BLOCK_BYTES =
      live(
          "block-bytes",
          size(64, 16 * MIB),
          "4KiB",
          "Size of a data block before compression. Larger compresses better, smaller reads less.");
  public static final EngineOption<Integer> RESTART_INTERVAL =
      live(
          "restart-interval",
          count(1, 1024),
          "16",
          "Entries between two restart points of a block. More saves space and slows reads.");
  public static final EngineOption<Integer> BLOOM_BITS_PER_KEY =
      live(
          "bloom-bits-per-key",
          count(0, 64),
          "10",
          "Bloom filter bits per key; 10 give about 1% false positives, and 0 no filter.");
  public static final EngineOption<Integer> BLOOM_BITS_PER_KEY_LAST =
      live(
          "bloom-bits-per-key-last",
          count(0, 64),
          "10",
          "Bloom filter bits per key in the last level. 0 saves memory, and suits reads of"
              + " keys that exist.");
  public static final EngineOption<PrefixRule> PREFIXES =
      live(
          "prefixes",
          prefixRule(),
          "none",
          "Key prefix that Bloom filters hold too, for scans within one prefix.");
  public static final EngineOption<TierCompression> COMPRESSION =
      live(
          "compression",
          TierCompression.TYPE,
          "zstd,zstd,zstd",
          "Compression of the upper, middle and last levels. An SST file that moves to a"
              + " level with another compression is rewritten.");
  public static final EngineOption<Integer> DICTIONARY_BYTES =
      live(
          "dictionary-bytes",
          size(0, MIB),
          "0",
          "Size of the zstd dictionary in each SST file of the last level. A dictionary of"
              + " 4KiB or more helps to compress small, similar values.");
  public static final EngineOption<Long> TARGET_FILE_BYTES =
      live(
          "target-file-bytes",
          size(KIB),
          "32MiB",
          "Size at which a compaction closes an output file.");
  public static final EngineOption<Integer> L0_COMPACTION_TRIGGER =
      live(
          "l0-compaction-trigger",
          count(0, 1000),
          "0",
          "Number of level 0 files that starts a compaction; 0: 4 to 8, by their sizes.");
  public static final EngineOption<Integer> L0_STOP_WRITES =
      live(
          "l0-stop-writes",
          count(2, 10_000),
          "36",
          "Number of level 0 files at which writes stop, without those being compacted; more"
              + " than the trigger.");
  public static final EngineOption<Integer> L0_OVERLAP_PERCENT =
      live(
          "l0-overlap-percent",
          percent(100),
          "0",
          "During a load peak, level 0 is not compacted until this share of its keys are"
              + " duplicates; 0: no wait.");
  public static final EngineOption<Integer> MAX_APPENDED_RUNS =
      live(
          "max-appended-runs",
          count(0, 4),
          "0",
          "Sorted runs that level 0 may add in a peak instead of rewriting the base level.");
  public static final EngineOption<Long> LEVEL_BASE_BYTES =
      live(
          "level-base-bytes",
          size(KIB),
          "256MiB",
          "Target size of the base level, and the size at which level 0 is compacted.");
  public static final EngineOption<Integer> LEVEL_MULTIPLIER =
      live(
          "level-multiplier",
          count(2, 100),
          "10",
          "How much larger each level may be than the one above.");
  public static final EngineOption<List<Integer>> LEVEL_MULTIPLIERS =
      live(
          "level-multipliers",
          multipliers(),
          "none",
          "Multipliers of single levels, from level 2 on; 0 means level-multiplier.");
  public static final EngineOption<Long> MAX_JOB_BYTES =
      live(
          "max-job-bytes",
          size(KIB),
          "800MiB",
          "Input size above which a compaction adds no optional files.");
  public static final EngineOption<Integer> MAX_L0_JOBS =
      fixed(
          "max-l0-jobs", count(1, 8), "2", "Concurrent compactions of level 0 into a lower level.");
  public static final EngineOption<Integer> MAX_SUB_JOBS =
      live(
          "max-sub-jobs",
          count(1, 8),
          "2",
          "Key ranges that one urgent compaction of level 0 may be cut into.");
  public static final EngineOption<Integer> MAX_DEEP_JOBS =
      fixed(
          "max-deep-jobs",
          count(1, 8),
          "2",
          "Deep compactions, which pause in a burst, at a time.");
  public static final EngineOption<Integer> TOMBSTONE_PERCENT =
      live(
          "tombstone-percent",
          percent(100),
          "0",
          "Share of tombstones at which a file is compacted, also under write load; 0: 50,"
              + " if that pays.");
  public static final EngineOption<Long> FILE_TTL_SECONDS =
      live(
          "file-ttl-seconds",
          seconds(Long.MAX_VALUE),
          "30d",
          "A file whose oldest data has this age is compacted towards the last level; 0: never.");
  public static final EngineOption<Long> SCRUB_PERIOD_SECONDS =
      live(
          "scrub-period-seconds",
          seconds(HUNDRED_YEARS),
          "14d",
          "Time in which all files are read once to find damage; 0: never.");
  public static final EngineOption<Long> FLUSH_AGE_SECONDS =
      live(
          "flush-age-seconds",
          seconds(HUNDRED_YEARS),
          "30m",
          "Age of the oldest write in memory at which it is flushed; 0: never.");
  public static final EngineOption<Long> DELETE_BYTES_PER_SECOND =
      live(
          "delete-bytes-per-second",
          rate(0),
          "128MiB/s",
          "Rate at which obsolete files are removed; 0: no limit.");
  public static final EngineOption<Boolean> KEY_VERSIONS =
      fixed(
          "key-versions",
          flag(),
          "true",
          "Whether the version of each key is stored. `false` saves space, but reads return"
              + " version 0 and conditions on versions are refused. Set the same value on all"
              + " nodes; `false` cannot be undone.");
  public static final EngineOption<Integer> MANIFEST_ROLL_BYTES =
      live(
          "manifest-roll-bytes",
          size(KIB, Integer.MAX_VALUE),
          "4MiB",
          "Size at which a new manifest is started.");
  public static final EngineOption<Long> BLOB_MIN_BYTES =
      live(
          "blob-min-bytes",
          size(0),
          "4KiB",
          "Size from which a value is kept in a blob file, and compactions do not copy it;"
              + " 0: never.");
  public static final EngineOption<Integer> SPACE_OVERHEAD_PERCENT =
      live(
          "space-overhead-percent",
          percent(40),
          "30",
          "Mean space that level 0 may add to a node's data under load, to save"
              + " compactions; 0: leveled compaction.");

  private final boolean live;

  private EngineOption(
      String key, ValueType<T> type, String defaultText, String meaning, boolean live) {
    super(key, type, defaultText, meaning, Audience.USERS);
    this.live = live;
  }

  private static <T> EngineOption<T> live(
      String key, ValueType<T> type, String defaultText, String meaning) {
    return CATALOG.add(new EngineOption<>(key, type, defaultText, meaning, true));
  }

  private static <T> EngineOption<T> fixed(
      String key, ValueType<T> type, String defaultText, String meaning) {
    String whole = meaning + " A change needs a restart.";
    return CATALOG.add(new EngineOption<>(key, type, defaultText, whole, false));
  }

  /** Whether open engines follow a change. */
  public boolean isLive() {
    return live;
  }

  private static ValueType<PrefixRule> prefixRule() {
    return ValueType.form(
            "none, length:N (1 to 255) or until:BYTE (0 to 255)",
            text -> PrefixRule.parse(text, Integer::parseInt))
        .writtenAs(rule ->
            switch (rule.kind()) {
              case NONE -> "none";
              case LENGTH -> "length:" + rule.parameter();
              case DELIMITER -> "until:" + rule.parameter();
            });
  }

  private static ValueType<List<Integer>> multipliers() {
    return count(2, 100)
        .or("0", 0)
        .list("up to 5 numbers of 2 to 100 or 0, with commas")
        .map(EngineOption::atMostFive, each -> each)
        .or("none", List.of());
  }

  private static List<Integer> atMostFive(List<Integer> multipliers) {
    if (multipliers.isEmpty() || multipliers.size() > 5) {
      throw new IllegalArgumentException("takes 1 to 5 numbers, or none");
    }
    return multipliers;
  }
}
