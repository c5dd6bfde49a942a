package io.silkkv.ops.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ChaosValuesTest {
  @Test
  void aValueTellsItsNumberAndSizesDiffer() {
    int longest = 0;
    for (long number = 0; number < 500; number++) {
      byte[] value = ChaosValues.of(number);
      assertThat(ChaosValues.number(value)).isEqualTo(number);
      longest = Math.max(longest, value.length);
    }
    assertThat(longest).isGreaterThan(4_096);
  }

  @Test
  void everyChangedByteIsFound() {
    byte[] value = ChaosValues.of(12_345);
    for (int i = 0; i < value.length; i++) {
      byte[] wrong = value.clone();
      wrong[i] ^= 1;
      assertThatThrownBy(() -> ChaosValues.number(wrong))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> ChaosValues.number(Arrays.copyOf(value, value.length - 1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> ChaosValues.number(new byte[0]))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
