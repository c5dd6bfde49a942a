package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Condition.NoneNewer;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks old range conditions at the leader, before it logs them and off the thread that applies.
 *
 * <p>The cost of a range condition grows with what was written since its sequence, and no replica
 * may give up on it. So the leader logs one that holds with the present sequence, which means the
 * same from then on. One that does not hold is logged as failed.
 */
public final class RangePrecheck {

  /** A condition with at most so many later writes, all in memtables, is logged as it is. */
  static final long RECENT_WRITES = 1024;

  private RangePrecheck() {}

  /** Whether a command has a condition that may be slow to apply. Reads no file. */
  public static boolean isNeeded(Command command, StorageEngine engine) {
    if (!command.readsRanges()) {
      return false;
    }
    long recent =
        Math.max(engine.flushed().sequence(), engine.applied().sequence() - RECENT_WRITES);
    return command.conditions().stream()
        .anyMatch(each -> each instanceof NoneNewer range && range.sequence() < recent);
  }

  /** The command to log instead. For any thread; may read files. */
  public static Command of(Command command, StorageEngine engine) {
    long sequence;
    long clock;
    // No snapshot is needed: a key that keeps a version up to this one is there for every search.
    try (ReadView now = engine.view()) {
      sequence = now.sequence();
      clock = now.clock();
    }
    List<Condition> conditions = new ArrayList<>(command.conditions());
    int failed =
        new RangeChecks((start, end, after) -> engine.firstNewer(start, end, after, clock))
            .firstFailed(conditions, range -> false);
    for (int i = 0; i < conditions.size(); i++) {
      if (conditions.get(i) instanceof NoneNewer range) {
        conditions.set(
            i, i >= failed ? range.failed() : range.heldAt(Math.max(sequence, range.sequence())));
      }
    }
    return command.when(conditions);
  }
}
