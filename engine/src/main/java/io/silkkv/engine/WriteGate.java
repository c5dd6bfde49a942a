package io.silkkv.engine;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.EngineStats.StallCause;
import io.silkkv.engine.compaction.CompactionScheduler;
import io.silkkv.engine.flush.FlushQueue;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.VersionSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an engine takes new writes, by how far its flushes and compactions are behind.
 * Thread-safe.
 */
final class WriteGate {
  private final Supplier<EngineOptions> options;
  private final EngineResources resources;
  private final VersionSet versions;
  private final FlushQueue flushQueue;
  private final EngineWriter writer;
  private final CompactionScheduler compactions;
  private final WriteStalls stalls;
  private final Backpressure backpressure = new Backpressure();

  WriteGate(
      Supplier<EngineOptions> options,
      EngineResources resources,
      VersionSet versions,
      FlushQueue flushQueue,
      EngineWriter writer,
      CompactionScheduler compactions) {
    this.options = options;
    this.resources = resources;
    this.versions = versions;
    this.flushQueue = flushQueue;
    this.writer = writer;
    this.compactions = compactions;
    this.stalls = new WriteStalls(resources.nanoTime());
  }

  /** Whether all new writes should wait. */
  boolean isStalled() {
    StallCause cause = stallCause();
    stalls.note(cause);
    return cause != null;
  }

  /** Whether a stall is so near that a share of the writes is refused. */
  boolean isBraking() {
    return refusedShare() > 0;
  }

  long writeRate() {
    double share = refusedShare();
    return share == 0 ? Long.MAX_VALUE : (long) ((1 - share) * (1 << 20));
  }

  /** Counts one more write, and tells whether it falls outside of that share. */
  boolean passesBrake() {
    return backpressure.admits(refusedShare());
  }

  /** Records the start or the end of a stall, also while nobody asks to write. */
  void recheck() {
    stalls.note(stallCause());
  }

  List<EngineStats.Stall> stalls() {
    return stalls.figures();
  }

  private double refusedShare() {
    EngineOptions now = options.get();
    int waiting = flushQueue.waitingMemtables();
    // One memtable that is being flushed is no sign of trouble, however short the queue.
    boolean last = waiting > 1 && waiting == now.get(EngineOption.MAX_WAITING_MEMTABLES) - 1;
    return Backpressure.share(
        Math.max(
            (double) l0Tables() / now.get(EngineOption.L0_STOP_WRITES), compactions.crowding()),
        (double) resources.slabs().usedBytes() / resources.slabs().budgetBytes(),
        last ? writer.active().fill() : 0);
  }

  private @Nullable StallCause stallCause() {
    if (flushQueue.waitingMemtables() >= options.get().get(EngineOption.MAX_WAITING_MEMTABLES)) {
      return StallCause.MEMTABLES;
    }
    if (resources.budget().exhausted()) {
      return StallCause.MEMORY;
    }
    return l0Tables() >= options.get().get(EngineOption.L0_STOP_WRITES)
        ? StallCause.LEVEL_ZERO
        : null;
  }

  private int l0Tables() {
    return versions.durable().version().tables(0).size();
  }
}
