package io.silkkv.engine.compaction;

import io.silkkv.engine.setting.EngineOption;

/** The engine options, and the limits that compactions derive from them. Immutable. */
public interface CompactionOptions {
  /** Without a set trigger: the tables from which level 0 may be compacted, and at which it is. */
  int MIN_L0_RUNS = 4;

  int MAX_L0_RUNS = 8;

  int MANY_TOMBSTONES_PERCENT = 50;

  <T> T get(EngineOption<T> option);

  /** The number of tables from which level 0 may be compacted. */
  default int l0CompactionTrigger() {
    int trigger = get(EngineOption.L0_COMPACTION_TRIGGER);
    return trigger == 0 ? MIN_L0_RUNS : trigger;
  }

  /** The number of tables at which level 0 is merged, with itself or with a deeper level. */
  default int maxL0Runs() {
    // Twice as many gather during a long compaction, and must stay far from a stall.
    return isTiered()
        ? Math.max(MIN_L0_RUNS, Math.min(MAX_L0_RUNS, get(EngineOption.L0_STOP_WRITES) / 4))
        : l0CompactionTrigger();
  }

  /** The number of tables at which that merge is urgent, and does not wait for credit. */
  default int urgentL0Runs() {
    return isTiered()
        ? Math.max(maxL0Runs(), Math.min(maxL0Runs() * 3 / 2, l0SlowdownWrites() / 2))
        : maxL0Runs();
  }

  /** The number of tables from which writes are slowed. */
  default int l0SlowdownWrites() {
    return 2 * get(EngineOption.L0_STOP_WRITES) / 3;
  }

  /** Whether the engine chooses its own shape: there is a space budget, and no set trigger. */
  default boolean isTiered() {
    return get(EngineOption.L0_COMPACTION_TRIGGER) == 0
        && get(EngineOption.SPACE_OVERHEAD_PERCENT) > 0;
  }

  /** The share of tombstones at which a table is compacted. */
  default int tombstonePercent() {
    return weighsTombstones() ? MANY_TOMBSTONES_PERCENT : get(EngineOption.TOMBSTONE_PERCENT);
  }

  /** Whether tombstones must pay for their compaction too: their share is not set. */
  default boolean weighsTombstones() {
    return get(EngineOption.TOMBSTONE_PERCENT) == 0;
  }
}
