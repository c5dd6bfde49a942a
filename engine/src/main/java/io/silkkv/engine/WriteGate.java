package io.silkkv.engine;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.EngineStats.StallCause;
import io.silkkv.engine.compaction.CompactionScheduler;
import io.silkkv.engine.flush.FlushQueue;
import io.silkkv.engine.setting.EngineOption;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The hard stop of an engine: the last guard, for when writes do not keep to their rate or nothing
 * is worked off. Thread-safe.
 */
final class WriteGate {
  private final Supplier<EngineOptions> options;
  private final EngineResources resources;
  private final FlushQueue flushQueue;
  private final CompactionScheduler compactions;
  private final WriteStalls stalls;

  WriteGate(
      Supplier<EngineOptions> options,
      EngineResources resources,
      FlushQueue flushQueue,
      CompactionScheduler compactions) {
    this.options = options;
    this.resources = resources;
    this.flushQueue = flushQueue;
    this.compactions = compactions;
    this.stalls = new WriteStalls(resources.nanoTime());
  }

  /** Whether all new writes should wait. */
  boolean isStalled() {
    StallCause cause = stallCause();
    stalls.note(cause);
    return cause != null;
  }

  /** Records the start or the end of a stall, also while nobody asks to write. */
  void recheck() {
    stalls.note(stallCause());
  }

  List<EngineStats.Stall> stalls() {
    return stalls.figures();
  }

  private @Nullable StallCause stallCause() {
    if (flushQueue.waitingMemtables() >= options.get().get(EngineOption.MAX_WAITING_MEMTABLES)) {
      return StallCause.MEMTABLES;
    }
    if (resources.budget().exhausted()) {
      return StallCause.MEMORY;
    }
    return compactions.runs() >= options.get().get(EngineOption.L0_STOP_WRITES)
        ? StallCause.LEVEL_ZERO
        : null;
  }
}
