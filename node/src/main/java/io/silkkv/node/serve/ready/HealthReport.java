package io.silkkv.node.serve.ready;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether the node is alive and ready.
 *
 * @param fault the first fatal fault, null while there is none
 * @param checks what readiness depends on
 */
public record HealthReport(@Nullable String fault, List<Check> checks) {
  private static final int MAX_PROBLEMS = 5;

  /**
   * One condition of readiness.
   *
   * @param name what is checked
   * @param passed whether it holds
   * @param detail for people
   */
  public record Check(String name, boolean passed, String detail) {}

  /** Ready means: no fault and every check passed. */
  public boolean ready() {
    return fault == null && checks.stream().allMatch(Check::passed);
  }

  /** The first few checks that fail, for people. */
  public List<String> problems() {
    return checks.stream()
        .filter(check -> !check.passed())
        .limit(MAX_PROBLEMS)
        .map(check -> check.name() + ": " + check.detail())
        .toList();
  }
}
