package io.silkkv.engine;

import static io.silkkv.engine.OptionType.FLAG;
import static io.silkkv.engine.OptionType.HUNDRED_YEARS;
import static io.silkkv.engine.OptionType.MULTIPLIERS;
import static io.silkkv.engine.OptionType.PREFIX_RULE;
import static io.silkkv.engine.OptionType.TIERS;
import static io.silkkv.engine.OptionType.UNLIMITED;
import static io.silkkv.engine.OptionType.bytes;
import static io.silkkv.engine.OptionType.bytesPerSecond;
import static io.silkkv.engine.OptionType.count;
import static io.silkkv.engine.OptionType.percent;
import static io.silkkv.engine.OptionType.seconds;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The declaration of each engine option: name, type and range, default, whether an open engine
 * follows a change, and effect. Validation, configuration, the admin call and the status follow
 * from it; a test compares it with the table in the engine's documentation. Code reads an option
 * through an accessor of {@link EngineOptions}.
 */
// Types and values are immutable, which their declarations cannot say.
@SuppressWarnings("ImmutableEnumChecker")
public enum EngineOption {
  MEMTABLE_BYTES(
      bytes(1 << 10, UNLIMITED),
      "64MiB",
      Live.YES,
      "size at which a memtable is flushed; from the next memtable on"),
  MAX_WAITING_MEMTABLES(
      count(1, 64),
      "4",
      Live.YES,
      "memtables that may wait for their flush before new writes are refused"),
  BLOCK_BYTES(
      bytes(64, 16 << 20),
      "4KiB",
      Live.YES,
      "size of a data block before compression; larger compresses better, smaller reads less"),
  RESTART_INTERVAL(
      count(1, 1024),
      "16",
      Live.YES,
      "entries between two restart points of a block; more saves space and slows reads"),
  BLOOM_BITS_PER_KEY(count(0, 64), "10", Live.YES, "Bloom filter bits per key; 0 for no filter"),
  BLOOM_BITS_PER_KEY_LAST(
      count(0, 64),
      "10",
      Live.YES,
      "Bloom filter bits per key in the last level; 0 suits reads of keys that" + " exist"),
  PREFIXES(
      PREFIX_RULE,
      "none",
      Live.YES,
      "key prefix that Bloom filters hold too, for scans within one prefix"),
  COMPRESSION(
      TIERS,
      "zstd,zstd,zstd",
      Live.YES,
      "compression of the upper, middle and last levels; an SST file that moves to"
          + " a level with another compression is rewritten"),
  DICTIONARY_BYTES(
      bytes(0, 1 << 20),
      "0",
      Live.YES,
      "size of the trained zstd dictionary in each SST file of the last level; 0" + " for none"),
  TARGET_FILE_BYTES(
      bytes(1 << 10, UNLIMITED),
      "32MiB",
      Live.YES,
      "size at which a compaction closes an output file"),
  L0_COMPACTION_TRIGGER(
      count(0, 1000),
      "0",
      Live.YES,
      "number of level 0 files that starts a compaction; 0 for 4 to 8, by their sizes"),
  L0_STOP_WRITES(
      count(2, 10_000),
      "36",
      Live.YES,
      "number of level 0 files at which new writes are refused; more than the trigger"),
  L0_OVERLAP_PERCENT(
      percent(0, 100),
      "0",
      Live.YES,
      "during a load peak, level 0 is not compacted until this share of its keys"
          + " are duplicates; 0 for no wait"),
  MAX_APPENDED_RUNS(
      count(0, 4),
      "0",
      Live.YES,
      "sorted runs that level 0 may add in a peak instead of rewriting the base level; 0 for none"),
  LEVEL_BASE_BYTES(
      bytes(1 << 10, UNLIMITED),
      "256MiB",
      Live.YES,
      "target size of the base level, and the size at which level 0 is compacted"),
  LEVEL_MULTIPLIER(
      count(2, 100), "10", Live.YES, "how much larger each level may be than the one above"),
  LEVEL_MULTIPLIERS(
      MULTIPLIERS,
      "none",
      Live.YES,
      "multipliers of single levels, from level 2 on; 0 means level-multiplier"),
  MAX_JOB_BYTES(
      bytes(1 << 10, UNLIMITED),
      "800MiB",
      Live.YES,
      "input size above which a compaction adds no optional files"),
  MAX_L0_JOBS(count(1, 8), "2", Live.NO, "compactions of level 0 at a time"),
  MAX_SUB_JOBS(
      count(1, 8),
      "2",
      Live.YES,
      "key ranges that one urgent compaction of level 0 may be cut into"),
  MAX_DEEP_JOBS(count(1, 8), "2", Live.NO, "deep compactions, which pause in a burst, at a time"),
  TOMBSTONE_PERCENT(
      percent(0, 100),
      "0",
      Live.YES,
      "share of tombstones at which a file is compacted, also under write load; 0 for 50, if that pays"),
  FILE_TTL_SECONDS(
      seconds(0, UNLIMITED),
      "30d",
      Live.YES,
      "a file whose oldest data has this age is compacted towards the last level; 0"
          + " for never"),
  SCRUB_PERIOD_SECONDS(
      seconds(0, HUNDRED_YEARS),
      "14d",
      Live.YES,
      "time in which all files are read once to find damage; 0 for never"),
  FLUSH_AGE_SECONDS(
      seconds(0, HUNDRED_YEARS),
      "30m",
      Live.YES,
      "age of the oldest write in memory at which it is flushed; 0 for never"),
  DELETE_BYTES_PER_SECOND(
      bytesPerSecond(0, UNLIMITED),
      "128MiB",
      Live.YES,
      "rate at which obsolete files are removed; 0 for no limit"),
  KEY_VERSIONS(
      FLAG,
      "true",
      Live.NO,
      "whether values in the last level keep their sequence number, which is the"
          + " key's version"),
  MANIFEST_ROLL_BYTES(
      bytes(1 << 10, Integer.MAX_VALUE),
      "4MiB",
      Live.YES,
      "size at which a new manifest is started"),
  BLOB_MIN_BYTES(
      bytes(0, UNLIMITED),
      "4KiB",
      Live.YES,
      "size from which a value is kept in a blob file, and compactions do not copy it; 0 for never"),
  SPACE_OVERHEAD_PERCENT(
      percent(0, 40),
      "30",
      Live.YES,
      "mean space that level 0 may add to a node's data under load, to save compactions;"
          + " 0 for leveled compaction");

  private enum Live {
    YES,
    NO
  }

  private final OptionType<?> type;
  private final Object defaultValue;
  private final boolean live;
  private final String effect;

  EngineOption(OptionType<?> type, String defaultText, Live live, String effect) {
    this.type = type;
    this.defaultValue = type.reader().apply(defaultText);
    this.live = live == Live.YES;
    this.effect = effect;
  }

  /** Its name in text, such as {@code memtable-bytes}. */
  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** What its values are counted in; empty for a plain number or a word. */
  public String unit() {
    return type.unit();
  }

  /** What values it takes. */
  public String range() {
    return type.range();
  }

  /** Whether open engines follow a change. */
  public boolean isLive() {
    return live;
  }

  /** What it does, in a few words. */
  public String effect() {
    return effect;
  }

  /** Its value in text; {@link #set} takes it back. */
  public String get(EngineOptions from) {
    return type.write(from.value(this));
  }

  /**
   * Sets it.
   *
   * @param text sizes, rates and durations take the units of {@link
   *     io.silkkv.engine.api.Quantities}
   * @throws IllegalArgumentException when the text is no value of this option
   */
  public void set(EngineOptions.Builder builder, String text) {
    String refusal = refusal("'" + text + "'");
    Object value;
    try {
      value = type.reader().apply(text.trim());
    } catch (IllegalArgumentException e) {
      // Only the parser of units knows more than the range says.
      boolean explained = !unit().isEmpty() && !(e instanceof NumberFormatException);
      throw new IllegalArgumentException(
          explained ? refusal + " (" + e.getMessage() + ")" : refusal, e);
    }
    if (!allows(value)) {
      throw new IllegalArgumentException(refusal);
    }
    builder.set(this, value);
  }

  /**
   * The option of a name.
   *
   * @throws IllegalArgumentException when there is none
   */
  public static EngineOption of(String key) {
    return Arrays.stream(values())
        .filter(option -> option.key().equals(key))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no engine option '"
                        + key
                        + "'; there are "
                        + Arrays.stream(values())
                            .map(EngineOption::key)
                            .collect(Collectors.joining(", "))));
  }

  Object defaultValue() {
    return defaultValue;
  }

  boolean allows(Object value) {
    return type.allows(value);
  }

  /** What to say about a value that is not allowed. */
  String refusal(Object value) {
    return key() + " must be " + range() + ", not " + value;
  }
}
