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

  static LoadFormat ofContent(PlainText text) throws IOException {
    if (CsvRecords.EXCEL_HINT.matcher(text.head()).lookingAt()) {
      return CSV;
    }
    // A TAB before any delimiter; or TABs in all lines, where quotes mean nothing.
    if (text.head().matches("(?s)[\r\n]*+[^,;\r\n]*\t.*")
        || text.wholeLines().lines().allMatch(line -> line.isEmpty() || line.contains("\t"))) {
      return TSV;
    }
    if (text.head().matches("(?s)\\s*(\\{\\s*[\"\r\n].*|\\[\\s*[{\\]\r\n].*)")) {
      return JSONL;
    }
    return CsvDelimiter.detect(text) == '\t' ? TSV : CSV;
  }
}
