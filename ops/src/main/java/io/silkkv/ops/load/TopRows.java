package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Rows at the top of TSV or CSV that parse as records, but were not meant as such. */
final class TopRows {
  private static final int TITLE_LINES_MAX = 20;
  private static final int SHOWN_CHARS = 200;

  /** Spreadsheets pad a title with empty cells. */
  private static final Pattern ONE_CELL = Pattern.compile("(\"[^\"]*+\"|[^,;\t]*+)[,;\t \r]*+");

  /** Words or a comment, where a key would more likely be a path or a number. */
  private static final Pattern PROSE = Pattern.compile("\"?(#.*|.*\\p{L} .*|\\p{L}{2,}\"?[,;\t]*)");

  private static final Pattern USUAL_HEADER =
      Pattern.compile("(?i)\"?key\"?[,;\t]\"?value\"?[,;\t ]*");
  private static final Pattern NAME = Pattern.compile("\\p{L}[\\p{L}_ -]{0,30}");

  private TopRows() {}

  /**
   * Notes a title with empty cells beside it. One without is no record, and is refused later.
   *
   * @throws IOException when a header follows the title, which leaves no doubt
   */
  static void checkTitle(PlainText text, Dialect dialect, Consumer<String> notes)
      throws IOException {
    String first = text.head().lines().filter(line -> !line.isBlank()).findFirst().orElse("");
    String title = new String(first.getBytes(ISO_8859_1), UTF_8);
    if (dialect.header() == Dialect.Header.ABSENT
        || dialect.fields() == Dialect.Fields.HEX
        || title.length() > SHOWN_CHARS
        || !title.matches(".*[,;\t]")
        || !ONE_CELL.matcher(title).matches()
        || !PROSE.matcher(title).matches()) {
      return;
    }
    List<String> lines = text.head().lines().limit(TITLE_LINES_MAX).toList();
    int count = (int) lines.stream().takeWhile(line -> ONE_CELL.matcher(line).matches()).count();
    if (count == lines.size()) {
      return;
    }
    String remedy = "--skip-lines " + (dialect.skipLines() + count);
    if (USUAL_HEADER.matcher(lines.get(count)).matches()) {
      throw new IOException("it has a title above its header; pass over that with " + remedy);
    }
    if (dialect.header() != Dialect.Header.PRESENT) {
      notes.accept(
          "the first row ("
              + title.replaceFirst("[,;\t]+$", "")
              + ") looks like a title, but is stored; "
              + remedy
              + " passes over it");
    }
  }

  /** Notes a first row that is stored although each cell might name a column. */
  static void checkHeader(List<String> cells, Consumer<String> notes) {
    if (CsvLayout.filled(cells) > 1
        && cells.stream().allMatch(cell -> cell.isEmpty() || NAME.matcher(cell).matches())) {
      notes.accept("the first row (" + show(cells) + ") is stored as data; --header skips it");
    }
  }

  static String show(List<String> cells) {
    String all = String.join(", ", cells).replace('\n', ' ');
    return all.length() <= SHOWN_CHARS ? all : all.substring(0, SHOWN_CHARS) + "...";
  }
}
