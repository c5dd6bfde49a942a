package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.silkkv.ops.base.ByteText;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table as in RFC 4180, with any line end. Not thread-safe.
 *
 * <pre>
 * file  = ["sep=" delimiter EOL] [header EOL] *(row EOL)   ; blank rows are passed over
 * row   = field *(delimiter field)
 * field = *byte / DQUOTE *(byte / 2DQUOTE) DQUOTE          ; in quotes also delimiter and EOL
 * </pre>
 *
 * The parser sees one character per byte, so that bytes that are not UTF-8 stay as they are.
 */
final class CsvRecords implements RecordSource {
  /** The largest value with every byte doubled, and some. */
  static final int ROW_BYTES_MAX = 5 << 20;

  private static final int COLUMNS_MAX = 1 << 16;
  static final Pattern EXCEL_HINT = Pattern.compile("sep=([,;:|\t])[\r\n]");
  private static final Pattern BARE_LF = Pattern.compile("(?<!\r)\n");
  private static final List<String> DOS_END_OF_FILE = List.of("\u001a");

  private final Dialect dialect;
  private final Consumer<String> notes;
  private final MeteredStream meter;
  private final Tail tail;
  private final Truncation truncation;
  private final CSVParser parser;
  private final Iterator<CSVRecord> rows;
  private final long linesBefore;

  /** Whoever converts a file to CRLF converts the line ends in its fields too. */
  private final boolean crlfIsLineEnd;

  private @Nullable CsvLayout layout;
  private @Nullable List<String> header;
  private long line;

  CsvRecords(PlainText text, Dialect dialect, Consumer<String> notes) throws IOException {
    this.dialect = dialect;
    this.notes = notes;
    Matcher hint = EXCEL_HINT.matcher(text.head());
    boolean hinted = hint.lookingAt();
    Character delimiter = dialect.columns().delimiter();
    if (delimiter == null) {
      delimiter = hinted ? hint.group(1).charAt(0) : CsvDelimiter.detect(text);
    }
    linesBefore = dialect.skipLines() + (hinted ? 1L : 0L);
    crlfIsLineEnd = !dialect.meaning().keepCr() && !BARE_LF.matcher(text.head()).find();
    meter = new MeteredStream((hinted ? text.skipLines(1) : text).bytes());
    tail = new Tail(meter);
    truncation = new Truncation(dialect, /* likeScan= */ false);
    parser =
        CSVParser.parse(
            tail,
            ISO_8859_1,
            CSVFormat.RFC4180
                .builder()
                .setDelimiter(delimiter)
                .setIgnoreSurroundingSpaces(dialect.meaning().trim())
                .get());
    rows = parser.iterator();
  }

  @Override
  public @Nullable KeyValue next() throws IOException, UnreadableLineException {
    for (List<String> row = nextRow(); row != null; row = nextRow()) {
      if (CsvLayout.filled(row) == 0 || row.equals(DOS_END_OF_FILE)) {
        continue;
      }
      if (layout == null) {
        if (row.size() == 1) {
          throw new UnreadableLineException(
              "only one column; name the --delimiter, or pass over a title with --skip-lines");
        }
        layout = CsvLayout.of(row, dialect);
        if (layout.hasHeader()) {
          header = row;
          continue;
        }
      }
      truncation.check(
          row.stream().mapToInt(cell -> cell.length() + 1).sum() - 1,
          row.getLast().length(),
          tail.endedWithinLine());
      layout.check(row);
      KeyValue record =
          new KeyValue(
              PlainText.withoutMark(bytes(row.get(layout.key()))), bytes(row.get(layout.value())));
      boolean lateHeader = dialect.header() != Dialect.Header.ABSENT && record.looksLikeHeader();
      if (!dialect.meaning().verbatim() && (lateHeader || row.equals(header))) {
        throw HeaderHeuristics.repeatedHeader();
      }
      return new KeyValue(record.key(), record.value(), layout.expiryOf(row));
    }
    return null;
  }

  @Override
  public long line() {
    return line;
  }

  /** After a bad quote nobody knows where the next row begins, so such a row cannot be skipped. */
  private @Nullable List<String> nextRow() throws IOException, UnreadableLineException {
    line = linesBefore + parser.getCurrentLineNumber() + 1;
    meter.allow(ROW_BYTES_MAX);
    try {
      List<String> row = rows.hasNext() ? Arrays.asList(rows.next().values()) : null;
      if (row != null && row.size() > COLUMNS_MAX) {
        throw new UnreadableLineException("more than " + COLUMNS_MAX + " columns");
      }
      return row;
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof MeteredStream.LimitException) {
        throw new IOException(
            "line "
                + line
                + " begins a row of more than "
                + ROW_BYTES_MAX
                + " bytes; is a quote not closed?",
            e);
      }
      if (e.getCause() instanceof CSVException) {
        throw new IOException(
            "line "
                + line
                + " has a quoted field that does not end with its quote; write a quote in it as \"\""
                + (tail.ended ? ", or copy the file again if it is cut short" : ""),
            e);
      }
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private byte[] bytes(String cell) throws AmbiguousInputException {
    Dialect.Meaning meaning = dialect.meaning();
    if (!meaning.verbatim() && !meaning.trim() && (cell.startsWith(" ") || cell.endsWith(" "))) {
      throw new AmbiguousInputException(
          "a field has spaces around it; drop them with --trim, or store them with --verbatim");
    }
    if (!meaning.verbatim() && !ByteText.isUtf8(cell.getBytes(ISO_8859_1))) {
      throw AmbiguousInputException.notUtf8();
    }
    if (crlfIsLineEnd && cell.contains("\r\n")) {
      notes.accept("CRLF inside a field is stored as LF; --keep-cr keeps it");
      return cell.replace("\r\n", "\n").getBytes(ISO_8859_1);
    }
    return cell.getBytes(ISO_8859_1);
  }

  /** Sees how the input ends. The parser asks beyond the end only for the last row. */
  private static final class Tail extends FilterInputStream {
    private byte last;
    private boolean ended;

    Tail(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      int read = in.read(into, from, length);
      ended |= read < 0;
      last = read > 0 ? into[from + read - 1] : last;
      return read;
    }

    boolean endedWithinLine() {
      return ended && last != '\n' && last != '\r';
    }
  }
}
