package io.silkkv.engine.compaction;

import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.volume.DiskSpace;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** What {@link CompactionScheduler} is to an engine, for a {@link ModelTree}. Times are seconds. */
final class ModelPicker {
  private final ModelTree tree;
  private final CompactionOptions options;
  private final DiskSpace diskSpace;
  private final SpaceBudget.Share share = new SpaceBudget.Share();
  private final CompactionCredit economy;
  private final CompactionPicker picker;
  private final CompactionBacklog compactionBacklog;
  private boolean wasBehind;

  ModelPicker(ModelTree tree, CompactionOptions options, DiskSpace diskSpace) {
    this.tree = tree;
    this.options = options;
    this.diskSpace = diskSpace;
    this.economy = new CompactionCredit(tree.levels(), 0);
    this.picker = new CompactionPicker(diskSpace);
    this.compactionBacklog = new CompactionBacklog(picker, share);
  }

  /** Returns whether to pick a job. */
  boolean tick(long written, NodeWriteLoad node, SpaceBudget budget, long now) {
    budget.report(share, tree.levels(), options);
    boolean fellBehind = share.isBehind() && !wasBehind;
    wasBehind = share.isBehind();
    return economy.noteWrites(written, node, now) || picker.waitsForSpace() || fellBehind;
  }

  void flushed(long written, long now) {
    economy.flushed(written, tree.levels(), now);
    picker.noteFlush();
  }

  CompactionBacklog compactionBacklog() {
    return compactionBacklog;
  }

  WriteController.Account account(
      WriteController rates, Supplier<WriteController.Memtables> memtables) {
    return rates.account(
        () ->
            new WriteController.Load(
                memtables.get(), compactionBacklog.sample(tree.levels(), options, false), options),
        share);
  }

  CompactionPicker.Step next(JobPool pool, long now) {
    var context =
        new CompactionContext(
            tree.levels(),
            List.of(),
            Set.of(),
            new CompactionContext.TableFlags(
                Set.of(), tree.begun(), Set.of(), Set.of(), Set.of(), Map.of()),
            economy.thresholds(options, share, false, now),
            diskSpace.available(),
            LiveSequences.NONE,
            now);
    return picker.next(pool, context, options, (level, table, end) -> tree.bytesBefore(table, end));
  }

  /**
   * @param done the part of its bytes that it has moved
   */
  void finish(CompactionPicker.Start job, double done, Written origins) {
    if (done > 0 && job.candidate().leavesLevelZero()) {
      share.compactedLevelZero(origins);
    }
    economy.charge(job.candidate().job(), done);
    compactionBacklog.ended(job.candidate(), done > 0, tree.levels());
    picker.finish(job);
  }
}
