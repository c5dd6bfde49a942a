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
 * ExpirySweep#isLate late}, each new key with a TTL adds to the debt, and every four keys that the
 * sweep gets through pay for three. Beyond a limit, late shards take such keys only as fast as they
 * are paid for. So a backlog shrinks however slow the disk or the log is, and writers that are
 * slower than the sweeps notice nothing.
 *
 * <p>Thread-safe.
 */
public final class ExpiryDebt {
  /** Enough for a burst, and for the writes that arrive during a few steps. */
  static final long LIMIT_KEYS = 16L * ExpirySweep.LATE_STEP_KEYS;

  private final AtomicLong keys = new AtomicLong();

  void written(int newKeys) {
    keys.addAndGet(newKeys);
  }

  void swept(int sweptKeys) {
    keys.updateAndGet(debt -> Math.max(0, debt - (sweptKeys - sweptKeys / 4)));
  }

  /** For each tick at which no sweep is late. One good step must not cancel the whole debt. */
  public void fade() {
    keys.updateAndGet(debt -> debt * 7 / 8);
  }

  /**
   * The bytes a second that a late shard may take of commands like this one; {@link Long#MAX_VALUE}
   * for any. It falls as the debt grows, since a sweep that is stuck measures no new speed.
   */
  long allowedRate(Command command, int bytes, double sweptPerSecond) {
    long debt = keys.get();
    long newKeys = debt < LIMIT_KEYS ? 0 : newExpiringKeys(command);
    return newKeys == 0
        ? Long.MAX_VALUE
        : (long) (sweptPerSecond * 3 / 4 * LIMIT_KEYS / debt * bytes / newKeys);
  }

  /** Renewals do not count: they touch a key, or require that it exists. */
  private static long newExpiringKeys(Command command) {
    Set<Slice> existing =
        command.conditions().stream()
            .filter(each ->
                each.match(
                    absent -> false,
                    present -> true,
                    version -> true,
                    value -> true,
                    range -> false))
            .map(Condition::key)
            .collect(Collectors.toSet());
    return command.updates().stream()
        .filter(update -> update.ttlMillis() > 0 && !(update instanceof Update.Touch))
        .filter(update -> !existing.contains(update.key()))
        .count();
  }
}
