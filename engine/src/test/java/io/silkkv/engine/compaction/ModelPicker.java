package io.silkkv.engine.compaction;

import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.scheduler.Lane;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.volume.TableRoom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** What {@link CompactionScheduler} is to an engine, for a {@link ModelTree}. Times are seconds. */
final class ModelPicker {
  private final ModelTree tree;
  private final CompactionOptions options;
  private final TableRoom diskSpace;
  private final SpaceBudget.Share share = new SpaceBudget.Share();
  private final CompactionCredit economy;
  private final Agenda agenda;
  private final Arrears arrears;
  private boolean wasBehind;

  ModelPicker(ModelTree tree, CompactionOptions options, TableRoom diskSpace) {
    this.tree = tree;
    this.options = options;
    this.diskSpace = diskSpace;
    this.economy = new CompactionCredit(tree.levels(), 0);
    this.agenda = new Agenda(diskSpace);
    this.arrears = new Arrears(agenda, share);
  }

  /** Returns whether to pick a job. */
  boolean beat(long written, NodeWriteLoad node, SpaceBudget budget, long now) {
    budget.report(share, tree.levels(), options);
    boolean fellBehind = share.isBehind() && !wasBehind;
    wasBehind = share.isBehind();
    return economy.noteWrites(written, node, now) || agenda.waitsForRoom() || fellBehind;
  }

  void flushed(long written, long now) {
    economy.flushed(written, tree.levels(), now);
    agenda.noteFlush();
  }

  Arrears arrears() {
    return arrears;
  }

  WriteRates.Account account(WriteRates rates, Supplier<WriteRates.Memtables> memtables) {
    return rates.account(
        () ->
            new WriteRates.Load(
                memtables.get(), arrears.look(tree.levels(), options, false), options),
        share);
  }

  Agenda.Step next(Lane lane, long now) {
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
    return agenda.next(lane, context, options, (level, table, end) -> tree.bytesBefore(table, end));
  }

  /**
   * @param done the part of its bytes that it has moved
   */
  void finish(Agenda.Start job, double done, Written origins) {
    if (done > 0 && job.candidate().goesDown()) {
      share.compactedLevelZero(origins);
    }
    economy.charge(job.candidate().job(), done);
    arrears.ended(job.candidate(), done > 0, tree.levels());
    agenda.finish(job);
  }
}
