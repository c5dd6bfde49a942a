package io.silkkv.engine.compaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.Values;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.version.VersionEdit;
import io.silkkv.engine.volume.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A described tree: tables by level, with sizes and key ranges. */
final class Tree {
  /** Sizes may be smaller than an engine allows. */
  record Options(Values values) implements CompactionOptions {
    @Override
    public <T> T get(EngineOption<T> option) {
      return values.get(option);
    }

    <T> Options with(EngineOption<T> option, T value) {
      return new Options(values.with(option, value));
    }
  }

  /** Base size 1000, factor 10, tables of 100, 4 tables start a merge of level 0. */
  static final Options OPTIONS = options(0, 0);

  static Options options(int overlap, int runs) {
    return new Options(Values.NONE)
        .with(EngineOption.SPACE_OVERHEAD_PERCENT, 0)
        .with(EngineOption.L0_OVERLAP_PERCENT, overlap)
        .with(EngineOption.MAX_APPENDED_RUNS, runs)
        .with(EngineOption.LEVEL_BASE_BYTES, 1000L)
        .with(EngineOption.TARGET_FILE_BYTES, 100L)
        .with(EngineOption.MAX_JOB_BYTES, 2500L)
        .with(EngineOption.FILE_TTL_SECONDS, 1000L);
  }

  private final List<VersionEdit.Added> added = new ArrayList<>();
  private long lastNumber;

  /** Adds a table with 10 entries; later ones are newer. Returns its number. */
  long table(int level, String from, String to, long bytes) {
    return table(level, from, to, bytes, 0, 0);
  }

  long table(int level, String from, String to, long bytes, int deletions, long createdSeconds) {
    return table(level, from, to, bytes, deletions, createdSeconds, 0);
  }

  /** A table with one range deletion, which covers so many bytes of deeper levels. */
  long covering(int level, String from, String to, long bytes, long coveredBytes) {
    return table(level, from, to, bytes, 0, 0, coveredBytes);
  }

  private long table(
      int level,
      String from,
      String to,
      long bytes,
      int deletions,
      long createdSeconds,
      long coveredBytes) {
    long number = ++lastNumber;
    TableMetadata table =
        new TableMetadata(
            number,
            bytes,
            10,
            deletions,
            number * 10,
            number * 10 + 9,
            Slice.utf8(from),
            Slice.utf8(to),
            createdSeconds,
            bytes,
            new TableMetadata.Ranges(coveredBytes > 0 ? 1 : 0, false, coveredBytes),
            List.of());
    added.add(new VersionEdit.Added(level, table));
    return number;
  }

  /** Fills a level with tables of 100 bytes, keys {@code 0000 .. 9999} spread over them. */
  Tree filled(int level, int tables) {
    for (int i = 0; i < tables; i++) {
      int from = 10_000 * i / tables;
      int to = 10_000 * (i + 1) / tables - 1;
      table(level, String.format("%04d", from), String.format("%04d", to), 100);
    }
    return this;
  }

  Levels levels() {
    return Levels.EMPTY.apply(VersionEdit.replace(List.of(), added));
  }

  static List<Long> numbers(List<TableMetadata> tables) {
    return tables.stream().map(TableMetadata::number).toList();
  }

  /** A tree at rest under the eager ratio, with all the credit of a leveled engine. */
  static CompactionContext rest(Levels levels) {
    return context(levels, CompactionContext.Load.LOW, Set.of(), LiveSequences.NONE, 0);
  }

  static CompactionContext context(
      Levels levels,
      CompactionContext.Load load,
      Set<Long> damaged,
      LiveSequences live,
      long nowSeconds) {
    double endless = Double.POSITIVE_INFINITY;
    return new CompactionContext(
        levels,
        List.of(),
        Set.of(),
        new CompactionContext.TableFlags(damaged, Set.of(), Set.of(), Set.of(), Set.of(), Map.of()),
        new CompactionContext.Thresholds(load, SpaceBudget.EAGER_RATIO, endless, false, endless),
        DiskSpace.Available.AMPLE,
        live,
        nowSeconds);
  }

  static CompactionContext at(Levels levels, long nowSeconds) {
    return context(levels, CompactionContext.Load.LOW, Set.of(), LiveSequences.NONE, nowSeconds);
  }

  /** The situation with more jobs under way; those of level 0 are urgent. */
  static CompactionContext running(CompactionContext now, Compaction... jobs) {
    List<Candidate> running = new ArrayList<>(now.running());
    for (Compaction job : jobs) {
      running.add(new Candidate(job, job.level() == 0 ? JobPool.L0 : JobPool.DEEP, 1));
    }
    return now.with(running, now.noSpace());
  }

  /** The jobs that are due, in the order of their rank. */
  static List<Compaction> due(CompactionContext now, CompactionOptions options) {
    return CompactionPolicy.rank(now, options).stream().map(Candidate::job).toList();
  }

  static Optional<Compaction> first(CompactionContext now) {
    return due(now, OPTIONS).stream().findFirst();
  }
}
