package io.silkkv.ops.chaos.range;

import io.silkkv.ops.chaos.txn.WriteOutcome;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A call that has ended. Its moments are places among all events of the workload.
 *
 * @param runs of its function, or one if it has none; only the last one counts
 * @param versions by slot, as a batch has returned them
 */
record Call(
    CallPlan plan,
    long called,
    long returned,
    WriteOutcome outcome,
    List<Run> runs,
    Map<Integer, Long> versions) {
  /**
   * @param sights one for each read that has ended
   */
  record Run(long began, List<Sight> sights) {}

  List<Sight> sights() {
    return runs.isEmpty() ? List.of() : runs.getLast().sights();
  }

  /** Whether it belongs into the serial order, or may. */
  boolean counts() {
    return outcome == WriteOutcome.COMMITTED
        || (outcome == WriteOutcome.UNKNOWN
            && plan.writes()
            && sights().size() == plan.reads().size());
  }

  Call withoutVersions() {
    return new Call(plan, called, returned, outcome, runs, Map.of());
  }

  @Override
  public String toString() {
    return String.format(
            Locale.ROOT, "called %s, returned %s, %s: %s", called, returned, outcome, plan)
        + (sights().isEmpty() ? "" : " saw " + sights())
        + (versions.isEmpty() ? "" : " gave the versions " + versions);
  }
}
