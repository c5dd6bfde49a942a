package io.silkkv.raftsm.expiry;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Update;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Keeps the writers of a node from outrunning its sweeps. While a shard's sweep is {@linkplain
 * Sweep#isLate late}, each new key with a TTL adds to the debt, and every four keys that the sweep
 * gets through pay for three. Beyond a limit, late shards refuse such keys. So a backlog shrinks
 * however slow the disk or the log is, and writers that are slower than the sweeps notice nothing.
 *
 * <p>Thread-safe.
 */
public final class ExpiryDebt {
  /** Room for a burst, and for the writes that arrive during a few steps. */
  static final long LIMIT_KEYS = 16L * Sweep.LATE_STEP_KEYS;

  private static final int KEYS_PER_PASS = 32;

  private final AtomicLong keys = new AtomicLong();

  /**
   * Conditional writes of one key that may pass the limit until the next step, so that a bulk
   * writer keeps nobody from taking a lock. They add to the debt like any other.
   */
  private final AtomicLong passes = new AtomicLong();

  void written(int newKeys) {
    keys.addAndGet(newKeys);
  }

  void swept(int sweptKeys) {
    keys.updateAndGet(debt -> Math.max(0, debt - (sweptKeys - sweptKeys / 4)));
    passes.set(sweptKeys / KEYS_PER_PASS);
  }

  /** For each tick at which no sweep is late. One good step must not cancel the whole debt. */
  public void fade() {
    keys.updateAndGet(debt -> debt * 7 / 8);
  }

  /** Whether a late shard may take a command. */
  boolean admits(Command command) {
    if (keys.get() < LIMIT_KEYS) {
      return true;
    }
    long newKeys = newExpiringKeys(command);
    return newKeys == 0
        || (newKeys == 1 && !command.conditions().isEmpty() && passes.getAndDecrement() > 0);
  }

  /** Renewals do not count: they touch a key, or require that it exists. */
  private static long newExpiringKeys(Command command) {
    Set<Slice> existing =
        command.conditions().stream()
            .filter(
                each ->
                    each.match(
                        absent -> false,
                        present -> true,
                        version -> true,
                        value -> true,
                        range -> false))
            .map(Condition::key)
            .collect(Collectors.toSet());
    return command.updates().stream()
        .filter(update -> update.lifetimeMillis() > 0 && !(update instanceof Update.Touch))
        .filter(update -> !existing.contains(update.key()))
        .count();
  }
}
