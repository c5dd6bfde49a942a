package io.silkkv.engine.options;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.compaction.CompactionOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.setting.Values;
import io.silkkv.engine.sstable.SSTableOptions;
import io.silkkv.engine.version.TableLayout;
import io.silkkv.engine.version.Tier;
import java.util.List;
import java.util.Map;

/**
 * The options of one engine: a validated value for each {@link EngineOption}, which documents them.
 * Start from {@link #DEFAULTS}. Immutable.
 */
public final class EngineOptions implements CompactionOptions {
  /** For a server: 64 MiB memtables, 32 MiB files, 256 MiB on the base level. */
  public static final EngineOptions DEFAULTS = new EngineOptions(defaults());

  /** A flush below this part of the target size writes no blob file. */
  private static final int SMALL_FLUSH_ONE_IN = 16;

  /** Has every option, so that equal options have equal values. */
  private final Values values;

  private EngineOptions(Values values) {
    this.values = values;
    int stop = get(EngineOption.L0_STOP_WRITES);
    if (stop <= l0CompactionTrigger()) {
      throw new IllegalArgumentException(
          "l0-stop-writes must be more than l0-compaction-trigger, not " + stop);
    }
  }

  private static Values defaults() {
    Values all = Values.NONE;
    for (EngineOption<?> option : EngineOption.CATALOG.all()) {
      all = all.read(option, option.defaultText());
    }
    return all;
  }

  @Override
  public <T> T get(EngineOption<T> option) {
    return values.get(option);
  }

  /** A value as the text that {@link #with(Map)} takes. */
  public String text(EngineOption<?> option) {
    return values.text(option);
  }

  /**
   * These options with some replaced.
   *
   * @throws IllegalArgumentException when the values do not fit each other
   */
  public EngineOptions with(Values others) {
    return new EngineOptions(values.with(others));
  }

  /**
   * These options with some replaced, given as texts by name.
   *
   * @throws IllegalArgumentException also naming every option that is unknown or out of range
   */
  public EngineOptions with(Map<String, String> texts) {
    List<String> pairs =
        texts.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
    return with(EngineOption.CATALOG.read(pairs));
  }

  /** Layout of the tables that are written to a place in the tree. */
  public SSTableOptions tableOptions(Tier tier) {
    boolean last = tier == Tier.LAST;
    return new SSTableOptions(
        get(EngineOption.BLOCK_BYTES),
        get(EngineOption.RESTART_INTERVAL),
        get(last ? EngineOption.BLOOM_BITS_PER_KEY_LAST : EngineOption.BLOOM_BITS_PER_KEY),
        compression(tier),
        last ? get(EngineOption.DICTIONARY_BYTES) : 0,
        get(EngineOption.PREFIXES));
  }

  /** Layout of the tables and blob files that are written to a place in the tree. */
  public TableLayout layout(Tier tier) {
    SSTableOptions tables = tableOptions(tier);
    // A blob file stays as it is while its keys are compacted into the last level.
    Compression blobCompression = compression(Tier.LAST);
    return new TableLayout(
        tables,
        new SSTableOptions(
            tables.blockBytes(), tables.restartInterval(), 0, blobCompression, 0, PrefixRule.NONE),
        get(EngineOption.BLOB_MIN_BYTES),
        get(EngineOption.TARGET_FILE_BYTES) / SMALL_FLUSH_ONE_IN);
  }

  private Compression compression(Tier tier) {
    TierCompression tiers = get(EngineOption.COMPRESSION);
    return switch (tier) {
      case UPPER -> tiers.upper();
      case MIDDLE -> tiers.middle();
      case LAST -> tiers.last();
    };
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof EngineOptions options && values.equals(options.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString();
  }

  /** A builder that starts from these values. */
  public Builder toBuilder() {
    return new Builder(values);
  }

  /** Collects values that must fit each other only in the end. Not thread-safe. */
  public static final class Builder {
    private Values values;

    private Builder(Values values) {
      this.values = values;
    }

    /**
     * @throws IllegalArgumentException when the value is out of range
     */
    @CanIgnoreReturnValue
    public <T> Builder set(EngineOption<T> option, T value) {
      // By way of the text, since the parser knows the range.
      values = values.read(option, option.type().write(value));
      return this;
    }

    /** Sets a size that is written as an {@code int}. */
    @CanIgnoreReturnValue
    public Builder set(EngineOption<Long> option, long value) {
      return set(option, Long.valueOf(value));
    }

    /**
     * @throws IllegalArgumentException when the values do not fit each other
     */
    public EngineOptions build() {
      return new EngineOptions(values);
    }
  }
}
