package io.silkkv.ops.chaos.check;

import io.silkkv.ops.chaos.history.RegisterOperation;
import java.util.ArrayList;
import java.util.List;

/** What a checker says about one history. */
public sealed interface Verdict {
  /**
   * The history can be explained.
   *
   * @param configurations how many possible worlds were looked at
   */
  record Holds(long configurations) implements Verdict {}

  /**
   * No order of the operations explains the history.
   *
   * @param at the operation whose answer cannot be
   * @param around what else was under way then
   * @param states what the register could have held just before
   */
  record Violated(RegisterOperation at, List<RegisterOperation> around, List<Integer> states)
      implements Verdict {
    public Violated {
      around = List.copyOf(around);
      states = List.copyOf(states);
    }

    /** Lines for people. */
    public List<String> lines() {
      long origin = around.stream().mapToLong(RegisterOperation::called).min().orElse(at.called());
      origin = Math.min(origin, at.called());
      List<String> lines = new ArrayList<>();
      lines.add("cannot be: " + at.describe(origin) + "; possible were only the states " + states);
      for (RegisterOperation other : around) {
        lines.add("  meanwhile: " + other.describe(origin));
      }
      return lines;
    }
  }

  /**
   * The checker gave up: neither a pass nor a failure.
   *
   * @param reason for people
   */
  record Undecided(String reason) implements Verdict {}
}
