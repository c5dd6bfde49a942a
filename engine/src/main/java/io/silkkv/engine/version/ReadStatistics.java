package io.silkkv.engine.version;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.base.LookupResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts where lookups of keys found their answer. Thread-safe. */
public final class ReadStatistics {
  private final LongAdder memtable = new LongAdder();
  private final LongAdder absent = new LongAdder();
  private final LongAdder cached = new LongAdder();
  private final List<LongAdder> levels = new ArrayList<>();

  public ReadStatistics() {
    for (int level = 0; level < Levels.COUNT; level++) {
      levels.add(new LongAdder());
    }
  }

  /** A memtable has answered. */
  public void memtable() {
    memtable.increment();
  }

  /** Cached blocks alone told what tables say. */
  public void cached() {
    cached.increment();
  }

  /** The tables have answered, as far as they could. */
  void tables(@Nullable LookupResult found, int level) {
    if (found == null) {
      absent.increment();
    } else if (!found.isUnknown()) {
      levels.get(level).increment();
    }
  }

  /** The statistics so far. */
  public EngineStats.Reads statistics() {
    return new EngineStats.Reads(
        memtable.sum(), levels.stream().map(LongAdder::sum).toList(), absent.sum(), cached.sum());
  }
}
