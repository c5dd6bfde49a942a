package io.silkkv.ops.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.page.Unit;
import org.junit.jupiter.api.Test;

class HtmlTablesTest {
  @Test
  void labelsOfRoundNumbersHaveNoIdleZeros() {
    assertThat(HtmlTables.tick(0.5)).isEqualTo("0.5");
    assertThat(HtmlTables.tick(20)).isEqualTo("20");
    assertThat(HtmlTables.tick(200)).isEqualTo("200");
    assertThat(HtmlTables.tick(1_000)).isEqualTo("1,000");
    assertThat(HtmlTables.tick(0)).isEqualTo("0");
    assertThat(HtmlTables.tick(Unit.MICROS, 10_000)).isEqualTo("10\u202fms");
    assertThat(HtmlTables.tick(Unit.MICROS, 2e6)).isEqualTo("2\u202fs");
  }
}
