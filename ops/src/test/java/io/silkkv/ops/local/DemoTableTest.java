package io.silkkv.ops.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class DemoTableTest {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final DemoTable table = new DemoTable(new PrintStream(bytes, true, UTF_8));

  private static Histogram puts(long count) {
    Histogram nanos = new Histogram(3);
    nanos.recordValueWithCount(1_000_000, count - 21);
    nanos.recordValueWithCount(2_500_000, 20);
    nanos.recordValue(3_000_000);
    return nanos;
  }

  @Test
  void everySecondHasALineInOrderAlsoTheOneWithoutAnAnswer() {
    table.second(puts(1_234), "");
    assertThat(bytes.toString(UTF_8).lines()).hasSize(2);
    table.second(puts(700), "n1 killed with -9");
    table.second(new Histogram(3), "");
    table.second(puts(900), "");
    assertThat(bytes.toString(UTF_8).lines())
        .containsExactly(
            " second     puts/s   p50 ms   p99 ms   max ms",
            "      1      1,234      1.0      2.5      3.0",
            "      2        700      1.0      2.5      3.0  <- n1 killed with -9",
            "      3          0      0.0      0.0      0.0",
            "      4        900      1.0      2.5      3.0");
  }
}
