package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The examples of the manual, for tests that follow them. */
final class Manual {
  private Manual() {}

  /** The first block of code after a heading. The page is named without its folder. */
  static String example(String page, String heading) throws IOException {
    String text = Files.readString(find(page));
    String title = "# " + heading + "\n";
    assertThat(text).contains(title);
    int start = text.indexOf('\n', text.indexOf("```", text.indexOf(title))) + 1;
    return text.substring(start, text.indexOf("```", start));
  }

  private static Path find(String page) throws IOException {
    try (Stream<Path> files = Files.walk(Checkout.file("docs"))) {
      return files
          .filter(file -> file.endsWith(page))
          .findAny()
          .orElseThrow(() -> new AssertionError("the manual has no page " + page));
    }
  }
}
