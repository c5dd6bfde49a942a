package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.ops.base.ByteText;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lines of one file of {@link TsvText}, and what is ambiguous about them. Not thread-safe. */
final class TsvLines implements LineRecords.Parser {
  private final Dialect dialect;
  private final ScanHeuristics likeness;
  private final Truncation truncation;
  private boolean atHeader;
  private boolean atTop = true;
  private byte @Nullable [] header;

  TsvLines(Dialect dialect, ScanHeuristics likeness) {
    this.dialect = dialect;
    this.likeness = likeness;
    this.truncation = new Truncation(dialect, likeness.plain() && likeness.sorted());
    this.atHeader = dialect.header() == Dialect.Header.PRESENT;
  }

  @Override
  public @Nullable KeyValue parse(byte[] saved, boolean ended)
      throws UnreadableLineException, AmbiguousInputException {
    boolean verbatim = dialect.meaning().verbatim();
    byte[] line = verbatim ? saved : withoutPadding(saved);
    if (atHeader) {
      atHeader = false;
      header = line;
      return null;
    }
    int tab = TsvText.indexOf(line, '\t');
    if (atTop && tab < 0) {
      throw new UnreadableLineException(
          "no TAB between key and value (--skip-lines passes over a title; for CSV, use --format csv)");
    }
    truncation.check(saved.length, tab < 0 ? 0 : line.length - tab - 1, !ended);
    boolean first = atTop;
    atTop = false;
    if (first && mayHaveHeader()) {
      HeaderHeuristics.checkHeader(List.of(new String(line, UTF_8).split("\t", 3)), likeness);
    }
    if (!verbatim && tab > 0) {
      checkFields(line, tab);
    }
    KeyValue record = TsvText.parse(line, dialect.fields() == Dialect.Fields.USUAL);
    boolean lateHeader = mayHaveHeader() && !likeness.sorted() && record.looksLikeHeader();
    if (!verbatim && (lateHeader || Arrays.equals(line, header))) {
      throw HeaderHeuristics.repeatedHeader();
    }
    return record;
  }

  private boolean mayHaveHeader() {
    return (dialect.header() == Dialect.Header.UNKNOWN || dialect.header() == Dialect.Header.LIKELY)
        && dialect.fields() != Dialect.Fields.HEX;
  }

  /** Spreadsheets pad rows with empty cells. */
  private static byte[] withoutPadding(byte[] line) {
    int valueStart = TsvText.indexOf(line, '\t') + 1;
    int length = line.length;
    while (length > valueStart && line[length - 1] == '\t') {
      length--;
    }
    return length == line.length ? line : Arrays.copyOf(line, length);
  }

  private void checkFields(byte[] line, int tab) throws AmbiguousInputException {
    byte[] value = Arrays.copyOfRange(line, tab + 1, line.length);
    if (TsvText.isQuoted(Arrays.copyOf(line, tab))
        || (likeness.plain() ? TsvText.isQuotedForCause(value) : TsvText.isQuoted(value))) {
      throw new AmbiguousInputException(
          "a field is in quotes; remove a spreadsheet's quotes with --format csv, or store them"
              + " with --verbatim");
    }
    if (TsvText.indexOf(value, '\t') >= 0) {
      throw new AmbiguousInputException(
          "it has more than two columns; choose two with --key-column and --value-column, or store"
              + " further TABs in the value with --verbatim");
    }
    if (!dialect.meaning().keepCr() && TsvText.indexOf(line, '\r') >= 0) {
      throw new AmbiguousInputException(
          "it holds a CR; save the file with one kind of line end, or store it with --keep-cr");
    }
    if (!likeness.binary() && !ByteText.isUtf8(line)) {
      throw AmbiguousInputException.notUtf8();
    }
  }
}
