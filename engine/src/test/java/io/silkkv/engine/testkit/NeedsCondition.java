package io.silkkv.engine.testkit;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips or fails a test whose {@link Needs} this machine does not meet. */
final class NeedsCondition implements ExecutionCondition {
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    List<Tool> tools =
        context
            .getElement()
            .map(element -> element.getAnnotation(Needs.class))
            .map(needs -> List.of(needs.value()))
            .orElse(List.of());
    String test =
        context.getRequiredTestClass().getSimpleName()
            + context.getTestMethod().map(method -> "#" + method.getName()).orElse("");
    ConditionEvaluationResult result =
        evaluate(test, tools, Tool::isPresent, Boolean.getBoolean("silkkv.require-tools"));
    if (result.isDisabled()) {
      // Maven counts skipped tests, but does not print why.
      System.err.println("Skipped: " + result.getReason().orElseThrow());
    }
    return result;
  }

  static ConditionEvaluationResult evaluate(
      String test, List<Tool> tools, Predicate<Tool> present, boolean required) {
    String missing =
        tools.stream()
            .filter(present.negate())
            .map(Tool::description)
            .collect(Collectors.joining("; "));
    if (missing.isEmpty()) {
      return ConditionEvaluationResult.enabled("nothing is missing");
    }
    String reason = test + " needs " + missing;
    if (required) {
      throw new AssertionError(reason);
    }
    return ConditionEvaluationResult.disabled(reason);
  }
}
