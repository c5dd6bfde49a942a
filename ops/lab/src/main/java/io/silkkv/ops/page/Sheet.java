package io.silkkv.ops.page;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A table, which can be written as text or Markdown. For one thread. */
public final class Sheet {
  private static final String GAP = "  ";

  private final int names;
  private final List<String> titles;
  private final List<List<Cell>> rows = new ArrayList<>();

  /**
   * @param names how many columns from the left name a row; the others hold statistics
   */
  public Sheet(int names, String... titles) {
    this(names, Stream.of(titles));
  }

  public Sheet(int names, Stream<String> titles) {
    this.names = names;
    this.titles = titles.toList();
  }

  /** Adds a row. A list stands for its elements, and whatever is no {@link Cell} for its text. */
  public void row(Object... cells) {
    List<Cell> row =
        Stream.of(cells)
            .<Object>flatMap(cell -> cell instanceof List<?> many ? many.stream() : Stream.of(cell))
            .map(cell ->
                cell instanceof Cell statistic
                    ? statistic
                    : new Cell(0, cell.toString(), List.of()))
            .toList();
    if (row.size() != titles.size()) {
      throw new IllegalArgumentException(row.size() + " cells for the columns " + titles);
    }
    rows.add(row);
  }

  /** Whether it has no figure. */
  public boolean isEmpty() {
    return rows.isEmpty() || titles.size() == names;
  }

  /** Why statistics must not be quoted, each after the name of its row. */
  List<String> complaints() {
    return rows.stream()
        .flatMap(row -> reasons(row).map(reason -> row.get(0).text() + ": " + reason))
        .distinct()
        .toList();
  }

  private static Stream<String> reasons(List<Cell> row) {
    return row.stream().flatMap(cell -> cell.invalid().stream());
  }

  /**
   * The table for a terminal, in ASCII. Columns that do not fit into the width go on below, with
   * the names again, so that no line breaks in the middle of a number.
   */
  public String text(int width) {
    List<List<String>> lines = new ArrayList<>(List.of(titles.stream().map(Sheet::ascii).toList()));
    for (List<Cell> row : rows) {
      List<String> line = new ArrayList<>(row.stream().map(cell -> ascii(cell.text())).toList());
      line.set(0, (reasons(row).findAny().isPresent() ? "INVALID " : "") + line.get(0));
      lines.add(line);
    }
    int[] widths = new int[titles.size()];
    lines.forEach(line -> Arrays.setAll(widths, i -> Math.max(widths[i], line.get(i).length())));
    StringJoiner parts = new StringJoiner("\n");
    for (int from = names, to; from < widths.length; from = to) {
      int used = Arrays.stream(widths, 0, names).sum() + names * GAP.length() + widths[from];
      for (to = from + 1; to < widths.length && used + GAP.length() + widths[to] <= width; to++) {
        used += GAP.length() + widths[to];
      }
      int[] columns =
          IntStream.concat(IntStream.range(0, names), IntStream.range(from, to)).toArray();
      parts.add(
          lines.stream().map(line -> padded(line, columns, widths)).collect(Collectors.joining()));
    }
    return parts.toString();
  }

  private String padded(List<String> line, int[] columns, int[] widths) {
    StringJoiner text = new StringJoiner(GAP);
    for (int i : columns) {
      String blanks = " ".repeat(widths[i] - line.get(i).length());
      text.add(i < names ? line.get(i) + blanks : blanks + line.get(i));
    }
    return text.toString().stripTrailing() + "\n";
  }

  /** Replaces the characters that a terminal may lack. */
  static String ascii(String text) {
    return text.replace('–', '-').replace('µ', 'u').replace('✗', 'x');
  }

  /** The table for the manual, with a mark in place of each invalid figure. */
  String markdown() {
    StringBuilder text = new StringBuilder(markdown(titles.stream()));
    text.append("|---".repeat(titles.size())).append("|\n");
    for (List<Cell> row : rows) {
      text.append(
          markdown(row.stream().map(cell -> cell.invalid().isEmpty() ? cell.text() : Cell.MARK)));
    }
    // The details after a colon differ from round to round.
    List<String> invalid =
        rows.stream()
            .flatMap(Sheet::reasons)
            .map(reason -> reason.replaceFirst("(?s):.*", ""))
            .distinct()
            .toList();
    return text
        + (invalid.isEmpty()
            ? ""
            : "\n" + Cell.MARK + " No valid run: " + String.join("; ", invalid) + ".\n");
  }

  private static String markdown(Stream<String> cells) {
    return cells
        .map(cell -> cell.replaceAll("[|<]", "\\\\$0"))
        .collect(Collectors.joining(" | ", "| ", " |\n"));
  }
}
