package io.silkkv.ops.docs;

import java.util.List;

/** Builds the generated part of a reference page. */
final class Markdown {
  private final StringBuilder text = new StringBuilder();

  /** Adds a heading, a paragraph or a block of code, unless it is empty. */
  void block(String block) {
    if (!block.isEmpty()) {
      text.append('\n').append(block).append('\n');
    }
  }

  /** Adds a table, unless it has no rows. */
  void table(List<String> columns, List<List<String>> rows) {
    if (!rows.isEmpty()) {
      text.append('\n').append(row(columns)).append("|---".repeat(columns.size())).append("|\n");
      rows.forEach(cells -> text.append(row(cells)));
    }
  }

  private static String row(List<String> cells) {
    List<String> escaped = cells.stream().map(cell -> cell.replace("|", "\\|")).toList();
    return "| " + String.join(" | ", escaped) + " |\n";
  }

  static String code(String text) {
    return text.isEmpty() ? "" : '`' + text + '`';
  }

  /** Text for a terminal, as Markdown that reads the same. Paths of the manual become links. */
  static String plain(String text) {
    return text.replaceAll("[\\\\*<\\[`]", "\\\\$0")
        .replaceAll("(?<![\\w/])docs/([\\w/-]+\\.md(?:#[\\w-]+)?)", "[$1](../$1)");
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
