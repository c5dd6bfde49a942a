package io.silkkv.ops.load;

import io.silkkv.router.Limits;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a load file of any format, record by record. It never seeks, and holds one record of
 * bounded size at a time. For one thread, but any thread may ask for {@link #bytesRead}.
 */
public final class LoadReader implements Closeable {
  /** Longest line or JSON record in bytes: the largest value, every byte escaped, and some. */
  static final int LINE_BYTES_MAX = 16 << 20;

  private final MeteredStream saved;
  private final Dialect dialect;
  private final Consumer<String> notes;

  /** Each note is given once; there are two. */
  private final Set<String> noted = new HashSet<>();

  private final RepeatedKeys keys = new RepeatedKeys(RepeatedKeys.SLOTS_MAX);
  private final PlainText text;
  private final RecordSource source;

  /** A reader for a file that a program wrote, in which nothing is doubtful. */
  public LoadReader(InputStream in, LoadFormat format) throws IOException {
    this(in, Dialect.of(format, /* verbatim= */ true), note -> {});
  }

  /**
   * @param in closed with this reader
   * @param notes notified of repeated keys, and of line ends that are converted
   * @throws IOException also for a file of a kind that cannot be loaded
   */
  public LoadReader(InputStream in, Dialect dialect, Consumer<String> notes) throws IOException {
    this.saved = new MeteredStream(in);
    this.dialect = dialect;
    this.notes = notes;
    try {
      text = PlainText.of(saved, dialect);
      source = source(dialect.format());
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private RecordSource source(LoadFormat format) throws IOException {
    return switch (format) {
      case AUTO -> source(detectedFormat());
      case TSV ->
          dialect.header() != Dialect.Header.ABSENT && HeaderHeuristics.beginsWithTtlHeader(text)
              ? source(LoadFormat.CSV)
              : new LineRecords(text, dialect, text.marked(), new TsvLines(dialect, checkTable()));
      case CSV -> {
        checkTable();
        yield new CsvRecords(text, dialect, this::note);
      }
      case JSONL ->
          JsonDocument.beginsWith(text.head())
              ? new JsonDocument(text.bytes(), dialect)
              : new LineRecords(text, dialect, /* stripMarks= */ true, JsonRecord.lines(dialect));
    };
  }

  /** Refuses a file that does not begin like a table of text. */
  private ScanHeuristics checkTable() throws IOException {
    ScanHeuristics likeness = ScanHeuristics.of(text, dialect);
    if (!likeness.plain() && !dialect.meaning().verbatim() && text.head().contains("\0")) {
      throw new IOException(
          "it holds NUL bytes, so it is no TSV, CSV or JSON; export its data as one of these, name"
              + " the --encoding of UTF-16, or store such bytes with --verbatim");
    }
    HeaderHeuristics.checkTitle(text, dialect, likeness);
    return likeness;
  }

  private LoadFormat detectedFormat() throws IOException {
    LoadFormat found = LoadFormat.ofContent(text);
    boolean isTable =
        !dialect.columns().equals(Dialect.Columns.UNCHOSEN)
            || (dialect.header() == Dialect.Header.LIKELY
                && HeaderHeuristics.beginsWithUsualHeader(text));
    return found == LoadFormat.TSV && isTable ? LoadFormat.CSV : found;
  }

  /**
   * The next record; null at the end.
   *
   * @throws IOException also for a fault after which no further record can be found
   */
  public @Nullable LoadLine next() throws IOException {
    try {
      KeyValue record = source.next();
      if (record == null) {
        keys.note().ifPresent(this::note);
        return null;
      }
      return entry(dialect.fields() == Dialect.Fields.HEX ? record.fromHex() : record);
    } catch (UnreadableLineException e) {
      return new LoadLine.Unreadable(source.line(), String.valueOf(e.getMessage()));
    } catch (AmbiguousInputException e) {
      throw new IOException("line " + source.line() + ": " + e.getMessage(), e);
    }
  }

  /** Bytes that were taken from the file as it is saved; a little ahead of the last record. */
  public long bytesRead() {
    return saved.count();
  }

  private LoadLine entry(KeyValue record) throws UnreadableLineException {
    if (record.key().length == 0) {
      throw new UnreadableLineException("the key is empty");
    }
    checkSize("key", record.key(), Limits.DEFAULT.keyBytes());
    checkSize("value", record.value(), Limits.DEFAULT.valueBytes());
    keys.add(record.key(), source.line());
    return new LoadLine.Entry(source.line(), record.key(), record.value(), record.expiry());
  }

  static void checkSize(String what, byte[] bytes, int limit) throws UnreadableLineException {
    if (bytes.length > limit) {
      throw new UnreadableLineException(
          "the " + what + " has " + bytes.length + " bytes, but the limit is " + limit);
    }
  }

  private void note(String note) {
    if (noted.add(note)) {
      notes.accept(note);
    }
  }

  @Override
  public void close() throws IOException {
    text.bytes().close();
  }
}
