package io.silkkv.ops.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ConfirmationTest {
  private static void answer(String input, String... arguments) {
    answer(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), arguments);
  }

  private static void answer(InputStream input, String... arguments) {
    PrintStream out = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
    Console console =
        new Console(input, out, out, new Console.Terminals(false, false, false), () -> 0, Map.of());
    CommandLine.populateCommand(new Confirmation(), arguments).ask(console, "Delete?");
  }

  @Test
  void onlyYesGoesOn() {
    answer("y\n");
    answer("YES\r\n");
    answer("", "--yes");
    for (String input : List.of("", "\n", "n\n", "yesterday\n")) {
      assertThatThrownBy(() -> answer(input)).hasMessageContaining("nothing was changed");
    }
  }

  @Test
  void aLongLineIsANoAndIsNotReadToItsEnd() {
    var zeros = new ByteArrayInputStream(new byte[1 << 20]);
    assertThatThrownBy(() -> answer(zeros)).hasMessageContaining("nothing was changed");
    assertThat(zeros.available()).isGreaterThan(1 << 19);
  }
}
