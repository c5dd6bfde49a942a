package io.silkkv.ops.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The reference pages say what the code declares. Each begins with text of its own, and is
 * generated from {@link #MARK} on. With {@code -Dsilkkv.docs.write}, this test rewrites that part.
 */
class ReferenceTest {
  private static final String MARK =
      "<!-- The rest is generated from the code by ReferenceTest. Do not edit it. -->\n";

  @Test
  void settings() throws IOException {
    assertCurrent("settings.md", SettingTables.markdown());
  }

  @Test
  void commands() throws IOException {
    assertCurrent("commands.md", CommandTables.markdown());
  }

  @Test
  void metrics() throws IOException {
    String page = assertCurrent("metrics.md", MetricTables.markdown(Checkout.file(".")));

    for (String list : new String[] {"metrics.txt", "volume-metrics.txt", "resp-metrics.txt"}) {
      assertThat(Files.readAllLines(Checkout.file("ops/api/" + list)))
          .as("promised in ops/api/%s, but not in the reference", list)
          .filteredOn(name -> !page.contains('`' + name + '`'))
          .filteredOn(name -> !page.contains('`' + familyOf(name) + '`'))
          .isEmpty();
    }
  }

  private static String familyOf(String series) {
    return series.replaceFirst("_(bucket|count|sum)$", "");
  }

  /** Returns the page. */
  private static String assertCurrent(String name, String generated) throws IOException {
    Path file = Checkout.file("docs/reference/" + name);
    String old = Files.readString(file);
    assertThat(old).as(name).contains(MARK);
    String current = old.substring(0, old.indexOf(MARK)) + MARK + generated;
    if (System.getProperty("silkkv.docs.write") != null) {
      Files.writeString(file, current);
    }
    assertThat(file)
        .as("run this test with -Dtest.args=-Dsilkkv.docs.write to update the page")
        .hasContent(current);
    return current;
  }
}
