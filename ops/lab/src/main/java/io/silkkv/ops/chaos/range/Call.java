package io.silkkv.ops.chaos.range;

import io.silkkv.ops.chaos.txn.WriteOutcome;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A call that has ended. Its moments are places among all events of the workload.
 *
 * @param runs of its function, or one if it has none; only the last one may write
 * @param versions by slot, as a batch has returned them
 * @param discarded whether it is only a run of another call, whose changes nobody else sees
 */
record Call(
    CallPlan plan,
    long called,
    long returned,
    WriteOutcome outcome,
    List<Run> runs,
    Map<Integer, Long> versions,
    boolean discarded) {
  Call(
      CallPlan plan,
      long called,
      long returned,
      WriteOutcome outcome,
      List<Run> runs,
      Map<Integer, Long> versions) {
    this(plan, called, returned, outcome, runs, versions, false);
  }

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

  /** Whether it changes the store. */
  boolean writes() {
    return !discarded && plan.writes();
  }

  /** The runs that have not committed, or may not have, each as far as it has read. */
  Stream<Call> discardedRuns() {
    int count = runs.size() - (outcome == WriteOutcome.COMMITTED ? 1 : 0);
    return IntStream.range(0, count)
        .filter(i -> !runs.get(i).sights().isEmpty())
        .mapToObj(i -> {
          Run run = new Run(runs.get(i).began(), List.copyOf(runs.get(i).sights()));
          long ended = i + 1 < runs.size() ? runs.get(i + 1).began() : returned;
          CallPlan read = plan.upToRead(run.sights().size());
          return new Call(
              read, called, ended, WriteOutcome.COMMITTED, List.of(run), Map.of(), true);
        });
  }

  Call withoutVersions() {
    return new Call(
        plan,
        called,
        returned,
        outcome,
        List.of(runs.isEmpty() ? new Run(called, List.of()) : runs.getLast()),
        Map.of(),
        discarded);
  }

  @Override
  public String toString() {
    return String.format(
            Locale.ROOT,
            "called %s, returned %s, %s: %s",
            called,
            returned,
            discarded ? "a discarded run" : outcome,
            plan)
        + (sights().isEmpty() ? "" : " saw " + sights())
        + (versions.isEmpty() ? "" : " gave the versions " + versions);
  }
}
