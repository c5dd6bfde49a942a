package io.silkkv.router;

import static io.silkkv.router.TestMaps.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeepTogetherTest {
  @ParameterizedTest
  @CsvSource({
    "2:/, user/42/name, user/42/",
    "2:/, user/42, user/42",
    "1:::, a:b::c, a:b::",
    "1:\\x00, a\\x00b, a\\x00",
    "prefix:2, abc, ab",
    "none, abc, abc"
  })
  void theNearestCutLeavesAFamilyWhole(String rule, String of, String before) {
    assertThat(KeepTogether.parse(rule).cutBefore(key(of))).isEqualTo(key(before));

    assertThat(KeepTogether.parse(rule)).hasToString(rule);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "0:/", "2:", "prefix:0", "prefix:x", "NONE", "99999999999:/"})
  void aMalformedRuleIsRefusedWithExamples(String text) {
    assertThatThrownBy(() -> KeepTogether.parse(text))
        .hasMessageStartingWith("'" + text + "' is no keep-together rule; write 2:/");
  }
}
