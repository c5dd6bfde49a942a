package io.silkkv.ops.page;

/** Breaks the long lines of generated Markdown. */
public final class Prose {
  private static final int COLUMNS = 110;

  private Prose() {}

  static String paragraph(String text) {
    // Markdown takes a line that begins with a number for a list.
    return wrapped(text, " (?!\\d)", "\n") + "\n";
  }

  /**
   * @param spaces a pattern of the spaces at which a line may end
   */
  public static String wrapped(String line, String spaces, String lineBreak) {
    StringBuilder text = new StringBuilder();
    for (String part : line.split(spaces, -1)) {
      if (!text.isEmpty()) {
        text.append(
            text.length() - text.lastIndexOf("\n") + part.length() < COLUMNS ? " " : lineBreak);
      }
      text.append(part);
    }
    return text.toString();
  }
}
