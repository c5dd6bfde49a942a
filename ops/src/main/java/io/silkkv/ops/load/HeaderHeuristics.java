package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Detects titles and headers at the top of TSV or CSV, which parse as records but were not meant as
 * such.
 */
final class HeaderHeuristics {
  private static final int TITLE_LINES_MAX = 20;
  private static final int SHOWN_CHARS = 200;

  /** Spreadsheets pad a title with empty cells. */
  private static final Pattern ONE_CELL = Pattern.compile("(\"[^\"]*+\"|[^,;\t]*+)[,;\t \r]*+");

  /** Words or a comment, where a key would more likely be a path or a number. */
  private static final Pattern PROSE = Pattern.compile("\"?(#.*|.*\\p{L} .*|\\p{L}{2,}\"?[,;\t]*)");

  private static final Pattern USUAL_HEADER =
      Pattern.compile("(?i)\"?key\"?[,;\t]\"?value\"?[,;\t ]*");
  private static final Pattern NAME = Pattern.compile("\\p{L}[\\p{L}\\p{Sc}_ ()%-]{0,30}");

  /** What people call a column of values, and seldom store as one. */
  private static final Pattern VALUE_NAME =
      Pattern.compile(
          "(?i)(\\p{L}+_)?(values?|val|name|title|label|description|text|content|data|json|payload"
              + "|price|amount|balance|total|count|quantity|qty|stock|score|age|date|status|type"
              + "|e-?mail|url|address|position|town|city|country|capital|population|colou?r)"
              + "(_\\w+| \\(.*\\))?");

  private HeaderHeuristics() {}

  /**
   * Refuses a title with empty cells beside it. One without is no record, and is refused later.
   *
   * @throws IOException that names the option for a title, and the one for data
   */
  static void checkTitle(PlainText text, Dialect dialect, ScanHeuristics likeness)
      throws IOException {
    String first = text.head().lines().filter(line -> !line.isBlank()).findFirst().orElse("");
    String title = new String(first.getBytes(ISO_8859_1), UTF_8);
    if (dialect.header() == Dialect.Header.ABSENT
        || dialect.fields() == Dialect.Fields.HEX
        || !(likeness.sorted() ? isWordyTitle(title) : isTitle(title))) {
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
      throw new IOException(
          "its first row ("
              + title.replaceFirst("[,;\t]+$", "")
              + ") looks like a title; pass over it with "
              + remedy
              + ", or store it with --no-header");
    }
  }

  private static boolean isTitle(String line) {
    return line.length() <= SHOWN_CHARS
        && !line.startsWith("\\x")
        && line.matches(".*[,;\t]")
        && ONE_CELL.matcher(line).matches()
        && PROSE.matcher(line).matches();
  }

  /** A single word in lower case is a title only where it is out of order. */
  private static boolean isWordyTitle(String line) {
    return isTitle(line)
        && (line.contains(" ") || line.contains("#") || Character.isUpperCase(line.charAt(0)));
  }

  /** Refuses a first row of CSV whose cells might all name columns. */
  static void checkHeader(List<String> cells) throws AmbiguousInputException {
    if (namesValues(cells)
        || (CsvLayout.filled(cells) > 1
            && cells.stream()
                .allMatch(cell -> cell.isBlank() || NAME.matcher(cell.strip()).matches()))) {
      throw new AmbiguousInputException(
          "the first row ("
              + show(cells)
              + ") may name the columns; pass over it with --header, or store it with --no-header");
    }
  }

  /**
   * Refuses a first row of TSV that might name columns. Words that are in order with the other keys
   * are data, as in a scan.
   */
  static void checkHeader(List<String> cells, ScanHeuristics likeness)
      throws AmbiguousInputException {
    if (!likeness.sorted() || (!likeness.single() && namesValues(cells))) {
      checkHeader(cells);
    }
  }

  private static boolean namesValues(List<String> cells) {
    return cells.size() > 1
        && NAME.matcher(cells.get(0).strip()).matches()
        && VALUE_NAME.matcher(cells.get(1).strip()).matches();
  }

  static boolean beginsWithUsualHeader(PlainText text) {
    return text.head().lines().limit(1).anyMatch(USUAL_HEADER.asMatchPredicate());
  }

  /** Whether the first row names a key, a value and an expiry, as only a table's header does. */
  static boolean beginsWithTtlHeader(PlainText text) {
    String first = text.head().lines().filter(line -> !line.isBlank()).findFirst().orElse("");
    List<String> names = List.of(first.toLowerCase(Locale.ROOT).replace("\"", "").split("\t", -1));
    return names.containsAll(List.of("key", "value"))
        && names.stream().anyMatch(Expiry.FIELDS::contains);
  }

  /** Whether sorted TSV that begins with these fields would be refused. */
  static boolean misleads(String key, String value) {
    return namesValues(List.of(key, value)) || isWordyTitle(key + "\t" + value);
  }

  static UnreadableLineException repeatedHeader() {
    return new UnreadableLineException(
        "a header below the first row, as in files that were joined (--verbatim stores it)");
  }

  static String show(List<String> cells) {
    String all = String.join(", ", cells).replace('\n', ' ');
    return all.length() <= SHOWN_CHARS ? all : all.substring(0, SHOWN_CHARS) + "...";
  }
}
