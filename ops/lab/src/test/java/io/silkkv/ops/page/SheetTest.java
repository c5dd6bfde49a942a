package io.silkkv.ops.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SheetTest {
  private final Sheet sheet = new Sheet(1, "system", "p99, µs");

  @Test
  void anInvalidFigureIsMarkedForTheUserAndWithheldFromTheManual() {
    sheet.row("a", Cell.of(12, List.of("late: by 3 ms")));
    Document document = new Document().table(sheet);

    assertThat(document.text(80))
        .contains("p99, us", "INVALID a       12")
        .containsOnlyOnce("INVALID a: late: by 3 ms");
    assertThat(document.markdown())
        .contains("| a | † |", "† No valid run: late.")
        .doesNotContain("12");
  }

  @Test
  void aNameStaysTextInEveryForm() {
    sheet.row("<b>|", 1);

    assertThat(sheet.text(80)).contains("<b>|");
    assertThat(sheet.markdown()).contains("| \\<b>\\| | 1 |");
  }
}
