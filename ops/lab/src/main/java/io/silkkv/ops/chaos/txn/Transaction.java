package io.silkkv.ops.chaos.txn;

import java.util.List;

/**
 * A call that has ended. A plain call is a transaction of one step.
 *
 * @param called its place among all calls and returns
 * @param returned the same for its return
 */
record Transaction(long called, long returned, WriteOutcome outcome, List<ListStep> steps) {
  Transaction {
    steps = List.copyOf(steps);
  }

  /** What it appends to a list, in order. */
  List<Integer> appends(int list) {
    return steps.stream()
        .filter(step -> step.list() == list && step instanceof ListStep.Append)
        .map(step -> ((ListStep.Append) step).element())
        .toList();
  }

  @Override
  public String toString() {
    return "called " + called + ", returned " + returned + ", " + outcome + ": " + steps;
  }
}
