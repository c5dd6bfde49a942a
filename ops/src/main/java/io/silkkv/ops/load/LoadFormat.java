package io.silkkv.ops.load;

import java.io.IOException;
import java.util.Locale;

/** How a file says what to store. */
public enum LoadFormat {
  /** Whichever of the others the content shows. */
  AUTO,
  /** {@code key<TAB>value}, see {@link TsvText}. */
  TSV,
  /** What spreadsheets save, see {@link CsvRecords}. */
  CSV,
  /** One {@link JsonRecord} per line, or a {@link JsonDocument}. */
  JSONL;

  /**
   * By the end of a file's name, before any .gz. The ending .csv is not trusted: people give it to
   * the output of {@code kv scan} too.
   */
  public static LoadFormat ofName(String fileName) {
    String name = fileName.toLowerCase(Locale.ROOT);
    if (name.matches(".*\\.(json|jsonl|ndjson)(\\.gz)?")) {
      return JSONL;
    }
    return name.matches(".*\\.tsv(\\.gz)?") ? TSV : AUTO;
  }

  static LoadFormat ofContent(Lookahead text) throws IOException {
    String first = text.firstLine();
    boolean hasTab = first.stripLeading().lines().limit(1).anyMatch(line -> line.contains("\t"));
    // Most files are decided by their first line, without waiting for more.
    if (first.matches("(?s)[\r\n]*+[^,;\r]*\t.*")) {
      return TSV;
    }
    if (!hasTab && first.matches("(?s)\\s*(\\{\\s*(\".*)?|\\[\\s*([{\\]].*)?)")) {
      return JSONL;
    }
    if (CsvRecords.EXCEL_HINT.matcher(first).lookingAt()) {
      return CSV;
    }
    String sample = text.sample();
    // Quotes mean nothing in TSV. A last line may be cut off before its TAB.
    boolean allTabs =
        hasTab
            && sample
                .substring(0, sample.lastIndexOf('\n') + 1)
                .lines()
                .allMatch(line -> line.isEmpty() || line.contains("\t"));
    return allTabs || CsvDelimiter.detect(sample, note -> {}) == '\t' ? TSV : CSV;
  }
}
