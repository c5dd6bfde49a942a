package io.silkkv.ops.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UnitsTest {
  @Test
  void aDurationThatMayBeMonthsIsRefused() {
    assertThat(Units.duration("6M", TimeUnit.MINUTES)).isEmpty();
    assertThatThrownBy(() -> new Units.Seconds().convert("6 M")).hasMessageContaining("months");
    assertThatThrownBy(() -> new Units.Days().convert("1M2d")).hasMessageContaining("months");
  }

  @Test
  void aCapitalMIsClearAfterAnotherUnitAndInASize() {
    assertThat(new Units.WholeSeconds().convert("1H2M3S")).isEqualTo(3723);
    assertThat(new Units.Millis().convert("1MIN 1m 5MS")).isEqualTo(120_005);
    assertThat(new Units.Bytes().convert("6M")).isEqualTo(6 << 20);
  }
}
