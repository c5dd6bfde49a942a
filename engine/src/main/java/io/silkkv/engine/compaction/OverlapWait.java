package io.silkkv.engine.compaction;

import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.sstable.KeySketch;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableMetadata;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * Whether level 0, due by its number of tables, should wait for more of them in a peak (TRIAD,
 * Balmau et al., USENIX ATC 2017). While its tables share few keys, a merge would drop little and
 * rewrite the base level all the same. A pure function.
 *
 * <p>Level 0 never waits with more bytes than the base level should have. Nor does it wait for a
 * job that rewrites less than it moves, or with a table that has no sketch: one that was ingested,
 * or written before the engine opened.
 */
final class OverlapWait {
  /** Most tables, in triggers, and as a part of those that stop writes. */
  private static final int MAX_TRIGGERS = 3;

  private static final int STOP_ONE_IN = 3;

  private OverlapWait() {}

  /** The sketches of those tables that have one. */
  static List<KeySketch> sketches(Collection<TableFile> tables) {
    return tables.stream().map(TableFile::sketch).filter(Objects::nonNull).toList();
  }

  /**
   * @param sketches of those tables of level 0 that have one
   */
  static boolean holds(Levels levels, List<KeySketch> sketches, CompactionOptions options) {
    List<TableMetadata> tables = levels.tables(0);
    long bytes = Levels.bytes(tables);
    int base = LevelTargets.of(levels, options).baseLevel();
    int trigger = options.l0CompactionTrigger();
    return options.get(EngineOption.L0_OVERLAP_PERCENT) > 0
        && tables.size() >= trigger
        && tables.size()
            < Math.min(
                MAX_TRIGGERS * trigger, options.get(EngineOption.L0_STOP_WRITES) / STOP_ONE_IN)
        && bytes + bytes / tables.size() <= options.get(EngineOption.LEVEL_BASE_BYTES)
        && sketches.size() == tables.size()
        && Levels.bytes(TableBounds.overlapping(levels, base, tables)) > bytes
        && overlapPercent(sketches) < options.get(EngineOption.L0_OVERLAP_PERCENT);
  }

  /** The part of all entries whose key a newer table has too. */
  private static double overlapPercent(List<KeySketch> sketches) {
    double entries = sketches.stream().mapToDouble(KeySketch::distinctKeys).sum();
    double distinct = KeySketch.union(sketches).distinctKeys();
    return entries == 0 ? 100 : Math.max(0, 100 * (1 - distinct / entries));
  }
}
