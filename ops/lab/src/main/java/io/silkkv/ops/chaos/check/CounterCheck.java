package io.silkkv.ops.chaos.check;

import io.silkkv.ops.chaos.history.Counter;
import io.silkkv.router.Plural;
import java.util.ArrayList;
import java.util.List;

/** Exactly-once: a counter holds each acknowledged increment once, and none that nobody made. */
public final class CounterCheck {
  private static final String NAME = "exactly-once";

  private CounterCheck() {}

  /**
   * Judges a counter that nobody changes any more.
   *
   * @param value what the cluster holds; 0 when the key is absent
   */
  public static List<Finding> check(Counter counter, long value) {
    Counter.Steps steps = counter.steps();
    List<Finding> findings = new ArrayList<>();
    if (!steps.twice().isEmpty()) {
      findings.add(Finding.of(NAME, counter.key() + ": " + steps.twice()));
    }
    if (value < steps.acknowledged()) {
      findings.add(
          Finding.of(
              NAME,
              counter.key()
                  + " is "
                  + value
                  + " after "
                  + steps.acknowledged()
                  + " acknowledged increments: "
                  + (steps.acknowledged() - value)
                  + " are lost"));
    }
    if (value > steps.acknowledged() + steps.open()) {
      findings.add(
          Finding.of(
              NAME,
              counter.key()
                  + " is "
                  + value
                  + ", but only "
                  + Plural.of(steps.acknowledged(), "increment was", "increments were")
                  + " acknowledged and "
                  + steps.open()
                  + " have an unknown outcome: some were made though the client was told"
                  + " otherwise, or twice"));
    }
    return findings;
  }
}
