package io.silkkv.engine.write;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.EngineStats.StallCause;
import io.silkkv.engine.compaction.CompactionScheduler;
import io.silkkv.engine.flush.FlushQueue;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an engine's writes must stall: too many immutable memtables, no memtable memory,
 * or too many files on level 0. It is the last guard, for writes that ignore their rate and for a
 * volume that hangs. Thread-safe.
 */
public final class WriteStallCheck {
  private final Supplier<EngineOptions> options;
  private final MemTableBudget budget;
  private final FlushQueue flushQueue;
  private final CompactionScheduler compactions;
  private final WriteStallStatistics stalls;

  public WriteStallCheck(
      Supplier<EngineOptions> options,
      MemTableBudget budget,
      FlushQueue flushQueue,
      CompactionScheduler compactions,
      LongSupplier nanoTime) {
    this.options = options;
    this.budget = budget;
    this.flushQueue = flushQueue;
    this.compactions = compactions;
    this.stalls = new WriteStallStatistics(nanoTime);
  }

  /** Whether all new writes should wait. */
  public boolean isStalled() {
    StallCause cause = stallCause();
    stalls.note(cause);
    return cause != null;
  }

  /** Records the start or the end of a stall, also while nobody asks to write. */
  public void recheck() {
    stalls.note(stallCause());
  }

  public List<EngineStats.Stall> stalls() {
    return stalls.statistics();
  }

  private @Nullable StallCause stallCause() {
    if (flushQueue.waitingMemtables() >= options.get().get(EngineOption.MAX_WAITING_MEMTABLES)) {
      return StallCause.MEMTABLES;
    }
    if (budget.exhausted()) {
      return StallCause.MEMORY;
    }
    return compactions.runs() >= options.get().get(EngineOption.L0_STOP_WRITES)
        ? StallCause.LEVEL_ZERO
        : null;
  }
}
