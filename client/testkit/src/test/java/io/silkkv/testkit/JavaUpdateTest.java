package io.silkkv.testkit;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JavaUpdateTest {
  @ParameterizedTest
  @ValueSource(strings = {"25+36", "25.0.2+10-LTS"})
  void anEarlierUpdateIsRefused(String version) {
    assertThatIllegalStateException()
        .isThrownBy(() -> JavaUpdate.require(Runtime.Version.parse(version)))
        .withMessageContainingAll("25.0.3 or newer", version);
  }

  @ParameterizedTest
  @ValueSource(strings = {"25.0.3", "25.0.3+9-LTS", "25.0.3-internal", "25.0.10+1", "27-ea+5"})
  void laterOnesWillDo(String version) {
    assertThatNoException().isThrownBy(() -> JavaUpdate.require(Runtime.Version.parse(version)));
  }
}
