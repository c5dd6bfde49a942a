package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;

/** The examples of the manual, for tests that follow them. */
final class Manual {
  private Manual() {}

  /** The first block of code after a heading. */
  static String example(String page, String heading) throws IOException {
    String text = Files.readString(Checkout.file("docs/" + page));
    String title = "# " + heading + "\n";
    assertThat(text).contains(title);
    int start = text.indexOf('\n', text.indexOf("```", text.indexOf(title))) + 1;
    return text.substring(start, text.indexOf("```", start));
  }
}
