package io.silkkv.engine;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.compaction.CompactionOptions;
import io.silkkv.engine.sstable.SSTableOptions;
import io.silkkv.engine.version.TableLayout;
import io.silkkv.engine.version.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * How one engine lays out its data and when it works on it: a value for each {@link EngineOption},
 * which documents them. Start from {@code DEFAULTS.toBuilder()}.
 *
 * @param values as the {@link Builder} collects them; a missing option gets its default
 */
public record EngineOptions(Map<EngineOption, Object> values) implements CompactionOptions {
  /** For a server: 64 MiB memtables, 32 MiB files, 256 MiB on the base level. */
  public static final EngineOptions DEFAULTS = new EngineOptions(Map.of());

  /** A flush below this part of the target size writes no blob file. */
  private static final int SMALL_FLUSH_ONE_IN = 16;

  /** Without a set trigger: the tables from which level 0 may be compacted, and at which it is. */
  private static final int FEWEST_L0_RUNS = 4;

  private static final int MOST_L0_RUNS = 8;

  private static final int MANY_TOMBSTONES_PERCENT = 50;

  private static final Pattern WORD_START = Pattern.compile("-(.)");

  /**
   * @throws IllegalArgumentException naming every value that is out of range
   */
  public EngineOptions {
    Map<EngineOption, Object> all = new EnumMap<>(EngineOption.class);
    List<String> violations = new ArrayList<>();
    for (EngineOption option : EngineOption.values()) {
      Object value = values.getOrDefault(option, option.defaultValue());
      if (!option.allows(value)) {
        violations.add(option.refusal(value));
      }
      all.put(option, value);
    }
    if (all.get(EngineOption.L0_STOP_WRITES) instanceof Long stop
        && all.get(EngineOption.L0_COMPACTION_TRIGGER) instanceof Long trigger
        && stop <= (trigger == 0 ? FEWEST_L0_RUNS : trigger)) {
      violations.add("l0-stop-writes must be more than l0-compaction-trigger, not " + stop);
    }
    if (!violations.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", violations));
    }
    values = Collections.unmodifiableMap(all);
  }

  public long memtableBytes() {
    return number(EngineOption.MEMTABLE_BYTES);
  }

  public int maxWaitingMemtables() {
    return (int) number(EngineOption.MAX_WAITING_MEMTABLES);
  }

  public int blockBytes() {
    return (int) number(EngineOption.BLOCK_BYTES);
  }

  public int restartInterval() {
    return (int) number(EngineOption.RESTART_INTERVAL);
  }

  public int bloomBitsPerKey() {
    return (int) number(EngineOption.BLOOM_BITS_PER_KEY);
  }

  public int bloomBitsPerKeyLast() {
    return (int) number(EngineOption.BLOOM_BITS_PER_KEY_LAST);
  }

  public PrefixRule prefixes() {
    return (PrefixRule) value(EngineOption.PREFIXES);
  }

  public TierCompression compression() {
    return (TierCompression) value(EngineOption.COMPRESSION);
  }

  public int dictionaryBytes() {
    return (int) number(EngineOption.DICTIONARY_BYTES);
  }

  @Override
  public long targetFileBytes() {
    return number(EngineOption.TARGET_FILE_BYTES);
  }

  @Override
  public int l0CompactionTrigger() {
    int trigger = (int) number(EngineOption.L0_COMPACTION_TRIGGER);
    return trigger == 0 ? FEWEST_L0_RUNS : trigger;
  }

  @Override
  public boolean isTiered() {
    return number(EngineOption.L0_COMPACTION_TRIGGER) == 0 && spaceOverheadPercent() > 0;
  }

  @Override
  public int maxL0Runs() {
    // Twice as many gather during a long compaction, and must stay far from a stall.
    return isTiered()
        ? Math.max(FEWEST_L0_RUNS, Math.min(MOST_L0_RUNS, l0StopWrites() / 4))
        : l0CompactionTrigger();
  }

  @Override
  public int spaceOverheadPercent() {
    return (int) number(EngineOption.SPACE_OVERHEAD_PERCENT);
  }

  @Override
  public int l0StopWrites() {
    return (int) number(EngineOption.L0_STOP_WRITES);
  }

  @Override
  public int l0OverlapPercent() {
    return (int) number(EngineOption.L0_OVERLAP_PERCENT);
  }

  @Override
  public int maxAppendedRuns() {
    return (int) number(EngineOption.MAX_APPENDED_RUNS);
  }

  @Override
  public long levelBaseBytes() {
    return number(EngineOption.LEVEL_BASE_BYTES);
  }

  @Override
  public int levelMultiplier() {
    return (int) number(EngineOption.LEVEL_MULTIPLIER);
  }

  @Override
  public List<Integer> levelMultipliers() {
    return ((OptionType.Multipliers) value(EngineOption.LEVEL_MULTIPLIERS)).each();
  }

  @Override
  public long maxJobBytes() {
    return number(EngineOption.MAX_JOB_BYTES);
  }

  @Override
  public int maxL0Jobs() {
    return (int) number(EngineOption.MAX_L0_JOBS);
  }

  @Override
  public int maxSubJobs() {
    return (int) number(EngineOption.MAX_SUB_JOBS);
  }

  @Override
  public int maxDeepJobs() {
    return (int) number(EngineOption.MAX_DEEP_JOBS);
  }

  @Override
  public int tombstonePercent() {
    return weighsTombstones()
        ? MANY_TOMBSTONES_PERCENT
        : (int) number(EngineOption.TOMBSTONE_PERCENT);
  }

  @Override
  public boolean weighsTombstones() {
    return number(EngineOption.TOMBSTONE_PERCENT) == 0;
  }

  @Override
  public long fileTtlSeconds() {
    return number(EngineOption.FILE_TTL_SECONDS);
  }

  public long scrubPeriodSeconds() {
    return number(EngineOption.SCRUB_PERIOD_SECONDS);
  }

  public long flushAgeSeconds() {
    return number(EngineOption.FLUSH_AGE_SECONDS);
  }

  public long deleteBytesPerSecond() {
    return number(EngineOption.DELETE_BYTES_PER_SECOND);
  }

  @Override
  public boolean keyVersions() {
    return (Boolean) value(EngineOption.KEY_VERSIONS);
  }

  public long manifestRollBytes() {
    return number(EngineOption.MANIFEST_ROLL_BYTES);
  }

  @Override
  public long blobMinBytes() {
    return number(EngineOption.BLOB_MIN_BYTES);
  }

  Object value(EngineOption option) {
    return Objects.requireNonNull(values.get(option));
  }

  private long number(EngineOption option) {
    return (Long) value(option);
  }

  /** Layout of the tables that are written to a place in the tree. */
  SSTableOptions tableOptions(Tier tier) {
    return new SSTableOptions(
        blockBytes(),
        restartInterval(),
        tier == Tier.LAST ? bloomBitsPerKeyLast() : bloomBitsPerKey(),
        compression().of(tier),
        tier == Tier.LAST ? dictionaryBytes() : 0,
        prefixes());
  }

  /** The same with blob files. */
  TableLayout layout(Tier tier) {
    // A blob file stays as it is while its keys move down to the last level.
    Compression packing = compression().of(Tier.LAST);
    return new TableLayout(
        tableOptions(tier),
        new SSTableOptions(blockBytes(), restartInterval(), 0, packing, 0, PrefixRule.NONE),
        blobMinBytes(),
        targetFileBytes() / SMALL_FLUSH_ONE_IN);
  }

  /** Names the options as their accessors do. */
  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(", ", "EngineOptions[", "]");
    for (EngineOption option : values.keySet()) {
      String name =
          WORD_START.matcher(option.key()).replaceAll(at -> at.group(1).toUpperCase(Locale.ROOT));
      text.add(name + "=" + value(option));
    }
    return text.toString();
  }

  /** A builder that starts from these values. */
  public Builder toBuilder() {
    return new Builder(values);
  }

  /** Collects values, typed or through {@link EngineOption#set}. Not thread-safe. */
  public static final class Builder {
    private final Map<EngineOption, Object> values;

    private Builder(Map<EngineOption, Object> values) {
      this.values = new EnumMap<>(values);
    }

    @CanIgnoreReturnValue
    Builder set(EngineOption option, Object value) {
      values.put(option, value);
      return this;
    }

    public Builder memtableBytes(long value) {
      return set(EngineOption.MEMTABLE_BYTES, value);
    }

    public Builder maxWaitingMemtables(int value) {
      return set(EngineOption.MAX_WAITING_MEMTABLES, (long) value);
    }

    public Builder blockBytes(int value) {
      return set(EngineOption.BLOCK_BYTES, (long) value);
    }

    public Builder restartInterval(int value) {
      return set(EngineOption.RESTART_INTERVAL, (long) value);
    }

    public Builder bloomBitsPerKey(int value) {
      return set(EngineOption.BLOOM_BITS_PER_KEY, (long) value);
    }

    public Builder bloomBitsPerKeyLast(int value) {
      return set(EngineOption.BLOOM_BITS_PER_KEY_LAST, (long) value);
    }

    public Builder prefixes(PrefixRule value) {
      return set(EngineOption.PREFIXES, value);
    }

    public Builder compression(TierCompression value) {
      return set(EngineOption.COMPRESSION, value);
    }

    public Builder dictionaryBytes(int value) {
      return set(EngineOption.DICTIONARY_BYTES, (long) value);
    }

    public Builder targetFileBytes(long value) {
      return set(EngineOption.TARGET_FILE_BYTES, value);
    }

    public Builder l0CompactionTrigger(int value) {
      return set(EngineOption.L0_COMPACTION_TRIGGER, (long) value);
    }

    public Builder l0StopWrites(int value) {
      return set(EngineOption.L0_STOP_WRITES, (long) value);
    }

    public Builder l0OverlapPercent(int value) {
      return set(EngineOption.L0_OVERLAP_PERCENT, (long) value);
    }

    public Builder maxAppendedRuns(int value) {
      return set(EngineOption.MAX_APPENDED_RUNS, (long) value);
    }

    public Builder levelBaseBytes(long value) {
      return set(EngineOption.LEVEL_BASE_BYTES, value);
    }

    public Builder levelMultiplier(int value) {
      return set(EngineOption.LEVEL_MULTIPLIER, (long) value);
    }

    public Builder levelMultipliers(List<Integer> value) {
      return set(EngineOption.LEVEL_MULTIPLIERS, new OptionType.Multipliers(value));
    }

    public Builder maxJobBytes(long value) {
      return set(EngineOption.MAX_JOB_BYTES, value);
    }

    public Builder maxL0Jobs(int value) {
      return set(EngineOption.MAX_L0_JOBS, (long) value);
    }

    public Builder maxSubJobs(int value) {
      return set(EngineOption.MAX_SUB_JOBS, (long) value);
    }

    public Builder maxDeepJobs(int value) {
      return set(EngineOption.MAX_DEEP_JOBS, (long) value);
    }

    public Builder tombstonePercent(int value) {
      return set(EngineOption.TOMBSTONE_PERCENT, (long) value);
    }

    public Builder fileTtlSeconds(long value) {
      return set(EngineOption.FILE_TTL_SECONDS, value);
    }

    public Builder scrubPeriodSeconds(long value) {
      return set(EngineOption.SCRUB_PERIOD_SECONDS, value);
    }

    public Builder flushAgeSeconds(long value) {
      return set(EngineOption.FLUSH_AGE_SECONDS, value);
    }

    public Builder deleteBytesPerSecond(long value) {
      return set(EngineOption.DELETE_BYTES_PER_SECOND, value);
    }

    public Builder keyVersions(boolean value) {
      return set(EngineOption.KEY_VERSIONS, value);
    }

    public Builder manifestRollBytes(long value) {
      return set(EngineOption.MANIFEST_ROLL_BYTES, value);
    }

    public Builder spaceOverheadPercent(int value) {
      return set(EngineOption.SPACE_OVERHEAD_PERCENT, (long) value);
    }

    public Builder blobMinBytes(long value) {
      return set(EngineOption.BLOB_MIN_BYTES, value);
    }

    /**
     * @throws IllegalArgumentException naming every value that is out of range
     */
    public EngineOptions build() {
      return new EngineOptions(values);
    }
  }
}
