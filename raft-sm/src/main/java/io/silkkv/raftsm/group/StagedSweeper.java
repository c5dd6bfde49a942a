package io.silkkv.raftsm.group;

import io.silkkv.raftsm.shard.StagedTables;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sweeps the staged tables once a second. Their leases run only while all groups have a leader and
 * apply their logs: an entry that waits for a quorum may still name a table. One thread ticks.
 */
public final class StagedSweeper {
  private static final int TICKS_PER_SWEEP = 10;

  private final StagedTables staged;
  private final Supplier<@Nullable List<Progress>> groups;
  private final SingleFlightTask sweeps;

  /** Confined to the thread that ticks. */
  private long ticks;

  /** Where each log ended when the leases last ran. Used by the sweep that is under way. */
  private Map<Long, Long> logEnds = Map.of();

  /** How far a group's replica is. */
  public record Progress(long group, boolean led, long applied, long logEnd) {}

  /**
   * @param groups of the node; null while one of them is not open
   */
  public StagedSweeper(
      StagedTables staged, Supplier<@Nullable List<Progress>> groups, Executor executor) {
    this.staged = staged;
    this.groups = groups;
    this.sweeps = new SingleFlightTask(executor);
  }

  /** Call it every 100 ms; never waits. */
  public void tick() {
    if (++ticks % TICKS_PER_SWEEP == 0 && !staged.isEmpty()) {
      sweeps.begin(this::sweep);
    }
  }

  private void sweep() {
    List<Progress> now = groups.get();
    if (now != null && now.stream().allMatch(this::keepsUp)) {
      logEnds = now.stream().collect(Collectors.toMap(Progress::group, Progress::logEnd));
      staged.age();
    }
    staged.sweep();
  }

  private boolean keepsUp(Progress group) {
    // A new leader may have cut the log.
    return group.led()
        && group.applied() >= Math.min(group.logEnd(), logEnds.getOrDefault(group.group(), -1L));
  }
}
