package io.silkkv.engine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;

class NeedsConditionTest {
  private static final List<Tool> TOOLS = List.of(Tool.CURL, Tool.CHROMIUM, Tool.GNUPG);

  @Test
  void aTestWithAllItsToolsRuns() {
    assertThat(NeedsCondition.evaluate("AnIT", TOOLS, tool -> true, true).isDisabled()).isFalse();
  }

  @Test
  void aSkippedTestNamesEachMissingTool() {
    ConditionEvaluationResult result =
        NeedsCondition.evaluate("AnIT", TOOLS, Tool.CURL::equals, false);

    assertThat(result.isDisabled()).isTrue();
    assertThat(result.getReason()).hasValue("AnIT needs chromium; gpg");
  }

  @Test
  void whereToolsAreRequiredAMissingOneFailsTheTest() {
    assertThatThrownBy(() -> NeedsCondition.evaluate("AnIT", TOOLS, Tool.CURL::equals, true))
        .hasMessage("AnIT needs chromium; gpg");
  }
}
