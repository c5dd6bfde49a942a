package io.silkkv.ops.chaos.load;

import io.silkkv.ops.chaos.check.Finding;
import java.util.List;

/**
 * What the judge says about one generation.
 *
 * @param number of the generation; -1 for what was looked at after all work
 * @param from nanoseconds of the clock when its first operation could begin
 * @param to nanoseconds when its last one had ended
 * @param operations on registers that had an outcome and were checked for linearizability
 * @param increments of counters that were acknowledged
 * @param elements that were added to the set for certain
 * @param acknowledged writes of all kinds whose success was confirmed: what must not be lost
 * @param scans that were checked, without the last one
 * @param undecided keys without a verdict, with the reason
 * @param findings promises that did not hold
 */
public record Judged(
    int number,
    long from,
    long to,
    long operations,
    long increments,
    long elements,
    long acknowledged,
    long scans,
    List<String> undecided,
    List<Finding> findings) {
  public Judged {
    undecided = List.copyOf(undecided);
    findings = List.copyOf(findings);
  }

  /** Everything that was checked. */
  public long checked() {
    return operations + increments + elements + scans;
  }
}
