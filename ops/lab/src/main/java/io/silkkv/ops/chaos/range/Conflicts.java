package io.silkkv.ops.chaos.range;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.range.Action.Read;
import io.silkkv.ops.chaos.txn.WriteOutcome;
import java.util.List;
import java.util.Optional;

/** A transaction that writes may run again only if something can have changed what it has read. */
record Conflicts(List<Call> history) {
  /** The first conflict without such a cause. */
  Optional<Finding> finding() {
    return history.stream()
        .filter(call -> call.plan().writes())
        .flatMap(call -> finding(call).stream())
        .findFirst();
  }

  /** A run in which a read has failed has no conflict, and may leave its view to the next. */
  private Optional<Finding> finding(Call call) {
    long since = call.called();
    for (int next = 1; next < call.runs().size(); next++) {
      Call.Run run = call.runs().get(next - 1);
      long ended = call.runs().get(next).began();
      if (run.sights().size() == call.plan().reads().size()) {
        if (!hasCause(call, run, since, ended)) {
          return Optional.of(
              new Finding(
                  Ranges.NAME,
                  "conflict without a change: nobody wrote what a transaction had read",
                  List.of(call.toString(), "in its " + run)));
        }
        since = ended;
      }
    }
    return Optional.empty();
  }

  private boolean hasCause(Call call, Call.Run run, long since, long ended) {
    for (int i = 0; i < run.sights().size(); i++) {
      Read read = call.plan().reads().get(i).covered(run.sights().get(i));
      if (history.stream()
          .filter(other -> other.called() != call.called() && other.called() < ended)
          .anyMatch(other -> mayChange(other, read, since))) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayChange(Call call, Read read, long since) {
    boolean open = call.outcome() == WriteOutcome.UNKNOWN || call.returned() > since;
    return call.counts()
        && call.plan().changes().stream()
            .filter(change -> change.overlaps(read.from(), read.to()))
            .anyMatch(change -> open || change.ttlMillis() > 0);
  }
}
