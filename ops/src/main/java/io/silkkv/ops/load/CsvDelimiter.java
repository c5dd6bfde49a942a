package io.silkkv.ops.load;

import java.io.IOException;
import java.util.regex.Pattern;

/** Finds the character between the columns of a table. */
final class CsvDelimiter {
  private static final int ROWS = 50;

  /** A field in quotes, whatever the delimiter is; a sample may end inside it. */
  private static final Pattern QUOTED = Pattern.compile("(?<![^,;\t\r\n\"])\"[^\"]*+(\"|\\z)");

  private CsvDelimiter() {}

  /**
   * Of TAB, comma and semicolon, the one that most rows hold outside of quotes. TAB wins a tie.
   *
   * @throws IOException for a tie of the other two
   */
  static char detect(PlainText text) throws IOException {
    String bare = QUOTED.matcher(text.wholeLines()).replaceAll("");
    long commas = rowsWith(bare, ",");
    long semicolons = rowsWith(bare, ";");
    if (rowsWith(bare, "\t") >= Math.max(commas, semicolons)) {
      return '\t';
    }
    if (commas != semicolons) {
      return commas > semicolons ? ',' : ';';
    }
    throw new IOException(
        "its rows hold both ',' and ';'; say which one splits them: --delimiter ',' or --delimiter ';'");
  }

  private static long rowsWith(String text, String delimiter) {
    return text.lines().limit(ROWS).filter(row -> row.contains(delimiter)).count();
  }
}
