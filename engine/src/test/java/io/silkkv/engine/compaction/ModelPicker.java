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
  private final TableRoom room;
  private final SpaceBudget.Share share = new SpaceBudget.Share();
  private final Economy economy;
  private final Agenda agenda;
  private final Arrears arrears;
  private boolean wasBehind;

  ModelPicker(ModelTree tree, CompactionOptions options, TableRoom room) {
    this.tree = tree;
    this.options = options;
    this.room = room;
    this.economy = new Economy(tree.levels(), 0);
    this.agenda = new Agenda(room);
    this.arrears = new Arrears(agenda, share);
  }

  /** Returns whether to look for work. */
  boolean beat(long written, NodeWrites node, SpaceBudget budget, long now) {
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
    var situation =
        new Situation(
            tree.levels(),
            List.of(),
            Set.of(),
            new Situation.Marks(Set.of(), tree.begun(), Set.of(), Set.of(), Set.of(), Map.of()),
            economy.terms(options, share, false, now),
            room.offer(),
            LiveSequences.NONE,
            now);
    return agenda.next(
        lane, situation, options, (level, table, end) -> tree.bytesBefore(table, end));
  }

  /**
   * @param done the part of its bytes that it has moved
   */
  void finish(Agenda.Start job, double done, Written origins) {
    if (done > 0 && job.candidate().goesDown()) {
      share.wentDown(origins);
    }
    economy.charge(job.candidate().job(), done);
    arrears.ended(job.candidate(), done > 0, tree.levels());
    agenda.finish(job);
  }
}
