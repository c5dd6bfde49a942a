package io.silkkv.engine.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What all engines together need of the volume. A sample asks the engines that flush, compact or
 * have changed, and a few of the others in turn, so it costs little however many there are.
 * Confined to the controller's thread, except for {@link #changed}.
 */
final class NodeDemand {
  /** Every engine is asked within so many samples: a second with the default period. */
  static final int SAMPLES_PER_ROUND = 100;

  private static final int MIN_PER_SAMPLE = 4;

  /** Engines to ask at the next sample. */
  private final Set<EngineIo> changed = ConcurrentHashMap.newKeySet();

  /** The last answer of each open engine, oldest first. */
  private final Map<EngineIo, Share> shares = new LinkedHashMap<>();

  private Share total = Share.NONE;

  /** The statistics of {@link EngineDemand} as whole numbers, so that their sums do not drift. */
  private record Share(
      long flushNeed, long l0Need, long unflushed, long writeRate, long due, int trims) {
    static final Share NONE = new Share(0, 0, 0, 0, 0, 0);

    static Share of(EngineDemand demand) {
      return new Share(
          (long) demand.flushNeed(),
          (long) demand.l0Need(),
          (long) demand.unflushedBytes(),
          (long) demand.writeRate(),
          (long) demand.dueBytes(),
          demand.trimming() ? 1 : 0);
    }

    Share replacing(Share before, Share after) {
      return new Share(
          flushNeed - before.flushNeed + after.flushNeed,
          l0Need - before.l0Need + after.l0Need,
          unflushed - before.unflushed + after.unflushed,
          writeRate - before.writeRate + after.writeRate,
          due - before.due + after.due,
          trims - before.trims + after.trims);
    }
  }

  /** An engine was opened or closed, or has other work than before. Any thread may call. */
  void changed(EngineIo engine) {
    changed.add(engine);
  }

  /**
   * Takes a sample.
   *
   * @param freeMemory bytes that all memtables together may still take
   */
  BandwidthController.Needs sample(long now, long freeMemory) {
    int extra = Math.max(MIN_PER_SAMPLE, shares.size() / SAMPLES_PER_ROUND + 1);
    for (int left = Math.min(extra, shares.size()); left > 0; left--) {
      ask(shares.keySet().iterator().next(), now);
    }
    if (!changed.isEmpty()) {
      List.copyOf(changed).forEach(engine -> ask(engine, now));
    }
    // Many engines share the memory: it may be full long before any of their memtables is.
    double shared =
        EngineDemand.flushNeed(
            (double) total.unflushed, (double) total.writeRate, (double) freeMemory);
    return new BandwidthController.Needs(
        Math.max((double) total.flushNeed, shared),
        (double) total.l0Need,
        (double) total.due,
        total.trims > 0);
  }

  private void ask(EngineIo engine, long now) {
    // First, so that a change from now on is not lost.
    changed.remove(engine);
    boolean open = engine.isOpen();
    boolean working = engine.isWorking();
    EngineDemand demand = open ? engine.sample(now) : null;
    Share after = demand == null ? Share.NONE : Share.of(demand);
    Share before = shares.remove(engine);
    total = total.replacing(before == null ? Share.NONE : before, after);
    if (open) {
      shares.put(engine, after);
    }
    if (working) {
      changed.add(engine);
    }
  }
}
