package io.silkkv.ops.load;

import io.silkkv.ops.base.ByteText;
import io.silkkv.router.Limits;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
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

  /** Each note is given once; there are about ten. */
  private final Set<String> noted = new HashSet<>();

  private final RepeatedKeys keys = new RepeatedKeys(RepeatedKeys.SLOTS_MAX);
  private final PlainText text;
  private final RecordSource source;

  /** A reader that detects all but the format, and gives no notes. */
  public LoadReader(InputStream in, LoadFormat format) throws IOException {
    this(in, Dialect.of(format), note -> {});
  }

  /**
   * @param in closed with this reader
   * @param notes told what is loaded but may not be meant so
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

  /** Checks a packed file ahead: damage unpacks to wrong records long before the checksum comes. */
  public static void verify(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      PlainText.verify(in);
    }
  }

  private RecordSource source(LoadFormat format) throws IOException {
    if (format == LoadFormat.TSV || format == LoadFormat.CSV) {
      TopRows.checkTitle(text, dialect, this::note);
    }
    return switch (format) {
      case AUTO -> source(detectedFormat());
      case TSV -> new LineRecords(text, dialect, text.marked(), new TsvLines(dialect, this::note));
      case CSV -> new CsvRecords(text, dialect, this::note);
      case JSONL ->
          JsonDocument.beginsWith(text.head())
              ? new JsonDocument(text.bytes(), dialect, this::note)
              : new LineRecords(
                  text,
                  dialect,
                  /* stripMarks= */ true,
                  line -> new JsonRecord(dialect.columns(), this::note).readLine(line));
    };
  }

  private LoadFormat detectedFormat() throws IOException {
    LoadFormat found = LoadFormat.ofContent(text);
    return found == LoadFormat.TSV && !dialect.columns().equals(Dialect.Columns.UNCHOSEN)
        ? LoadFormat.CSV
        : found;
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
    if (dialect.header() != Dialect.Header.ABSENT && record.looksLikeHeader()) {
      note(
          "the record 'key' = 'value' looks like a header, but is stored; see --header and --skip-lines");
    }
    if (dialect.encoding() == null && !record.binaryKey() && !ByteText.isUtf8(record.key())) {
      note(
          "some keys are not UTF-8; their bytes are kept (--encoding windows-1252 converts such text)");
    }
    keys.add(record.key(), source.line());
    return new LoadLine.Entry(source.line(), record.key(), record.value(), record.expiresAt());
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
