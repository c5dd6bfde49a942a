package io.silkkv.ops.load;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.router.Limits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** How a load file is to be read; the same for loading and for its digest. */
final class LoadFileOptions {
  private static final int CHECKED_PIPE_BYTES = 4 << 20;

  @Option(
      names = "--format",
      paramLabel = "tsv|csv|json",
      converter = FormatName.class,
      description = "Format of the file (default: by its name, else by its content).")
  private @Nullable LoadFormat format;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      converter = EncodingName.class,
      description =
          "Convert a file without a byte order mark from this encoding, e.g. windows-1252 or"
              + " utf-16le (default: utf-8).")
  private @Nullable Charset encoding;

  @Option(
      names = "--skip-lines",
      paramLabel = "N",
      description = "Skip this many lines at the top, such as a title.")
  private int skipLines;

  @Option(
      names = "--header",
      negatable = true,
      description =
          "The first row names the columns (default: in CSV, if it holds 'key' and 'value' or a"
              + " column is chosen by name).")
  private @Nullable Boolean header;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      converter = DelimiterName.class,
      description = "CSV: what separates columns (default: comma, semicolon or tab, as found).")
  private @Nullable Character delimiter;

  @Option(
      names = "--key-column",
      paramLabel = "NAME|N",
      description = "The CSV column or JSON member of the keys (default: 'key', else 1).")
  private @Nullable String keyColumn;

  @Option(
      names = "--value-column",
      paramLabel = "NAME|N",
      description =
          "The CSV column or JSON member of the values (default: 'value', else the other of two).")
  private @Nullable String valueColumn;

  @Option(names = "--hex", description = "Keys and values are hex digits, as of 'kv scan --hex'.")
  private boolean hex;

  @Option(names = "--no-escapes", description = "TSV: take backslashes as they are.")
  private boolean noEscapes;

  @Option(
      names = "--keep-cr",
      description = "A CR at the end of a TSV line, or of a line inside a CSV field, is data.")
  private boolean keepCr;

  @Option(names = "--trim", description = "CSV: drop spaces around fields, except in quotes.")
  private boolean trim;

  @Option(
      names = "--verbatim",
      description =
          "Store as data what looks like formatting or damage: quotes and further TABs in TSV,"
              + " spaces around CSV fields, bytes that are not UTF-8, a file that seems cut short.")
  private boolean verbatim;

  @Option(
      names = "--lease-ttl",
      paramLabel = "SECONDS",
      converter = Units.LongSeconds.class,
      description = "TTL of the keys that have a lease in a dump of etcd; 0 leaves them out.")
  private @Nullable Long leaseSeconds;

  @Option(
      names = "--on-error",
      paramLabel = "stop|skip",
      converter = OnErrorName.class,
      description = "What to do at a line that cannot be used (default: stop).")
  private @Nullable OnError onError;

  /** What happens at a line that cannot be used. */
  private enum OnError {
    STOP,
    SKIP
  }

  /** A reader from the first line, whose notes go to the console; the caller closes it. */
  LoadReader open(Path file, Console console) throws IOException {
    Dialect dialect = dialect(file);
    return new LoadReader(UserFiles.open(file, console), dialect, notes(console));
  }

  /** As {@link #open}, for a look at a file that is then read again. */
  LoadReader openQuietly(Path file) throws IOException {
    Dialect dialect = dialect(file);
    return new LoadReader(Files.newInputStream(file), dialect, note -> {});
  }

  /**
   * A reader for a pipe. A small one is first checked as by {@link #verify}; only so much is held
   * back.
   */
  LoadReader openPipe(Path file, Console console) throws IOException {
    Dialect dialect = dialect(file);
    InputStream pipe = UserFiles.open(file, console);
    byte[] start = pipe.readNBytes(CHECKED_PIPE_BYTES);
    if (start.length == CHECKED_PIPE_BYTES) {
      InputStream all = new SequenceInputStream(new ByteArrayInputStream(start), pipe);
      return new LoadReader(all, dialect, notes(console));
    }
    pipe.close();
    readThrough(new ByteArrayInputStream(start), dialect);
    return new LoadReader(new ByteArrayInputStream(start), dialect, notes(console));
  }

  /**
   * Reads a file to its end, so that nothing is stored of one that is ambiguous, cut short or
   * damaged. Gzip, for one, unpacks to wrong records long before its checksum comes.
   */
  void verify(Path file) throws IOException {
    Dialect dialect = dialect(file);
    readThrough(Files.newInputStream(file), dialect);
  }

  /**
   * A single bad line is left to the load, which can pass over it or go on from it. But the end of
   * one that is too long is sought only if the load will need it.
   */
  private void readThrough(InputStream in, Dialect dialect) throws IOException {
    try (LoadReader reader = new LoadReader(in, dialect, note -> {})) {
      for (LoadLine line = reader.next(); line != null; line = reader.next()) {
        if (line instanceof LoadLine.Unreadable bad
            && bad.reason().equals(LineRecords.TOO_LONG)
            && !skipUnreadable()) {
          throw new IOException(
              "line "
                  + bad.number()
                  + " is "
                  + bad.reason()
                  + "; fix it, or pass over it with --on-error skip");
        }
      }
    }
  }

  private static Consumer<String> notes(Console console) {
    return note -> {
      console.clearLine();
      console.report("warning: " + note);
    };
  }

  private Dialect.Meaning meaning() {
    long most = Duration.ofMillis(Limits.MAX_TTL_MILLIS).toSeconds();
    if (leaseSeconds != null && (leaseSeconds < 0 || leaseSeconds > most)) {
      throw new OpsException(ExitCode.BAD_INPUT, "--lease-ttl must be 0 to 100 years");
    }
    return new Dialect.Meaning(
        keepCr, verbatim, trim, leaseSeconds == null ? null : Duration.ofSeconds(leaseSeconds));
  }

  private Dialect dialect(Path file) {
    if (skipLines < 0) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--skip-lines must be 0 or more but is " + skipLines);
    }
    Dialect.Columns columns = new Dialect.Columns(delimiter, keyColumn, valueColumn);
    String name = String.valueOf(file.getFileName());
    LoadFormat chosen = format == null ? LoadFormat.ofName(name) : format;
    if (!columns.equals(Dialect.Columns.UNCHOSEN)) {
      if (format == LoadFormat.TSV || (chosen == LoadFormat.JSONL && delimiter != null)) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "--delimiter needs --format csv; --key-column and --value-column need csv or json");
      }
      chosen = chosen == LoadFormat.TSV || delimiter != null ? LoadFormat.CSV : chosen;
    }
    Dialect.Header unsaid =
        name.matches("(?is).*\\.csv(\\.gz)?") ? Dialect.Header.LIKELY : Dialect.Header.UNKNOWN;
    return new Dialect(
        chosen,
        encoding,
        skipLines,
        header == null ? unsaid : header ? Dialect.Header.PRESENT : Dialect.Header.ABSENT,
        hex ? Dialect.Fields.HEX : noEscapes ? Dialect.Fields.LITERAL : Dialect.Fields.USUAL,
        meaning(),
        columns);
  }

  boolean skipUnreadable() {
    return onError == OnError.SKIP;
  }

  /** Names of formats, in lower case. */
  static final class FormatName implements ITypeConverter<LoadFormat> {
    @Override
    public LoadFormat convert(String text) {
      return text.equalsIgnoreCase("json")
          ? LoadFormat.JSONL
          : choose(LoadFormat.class, text, "tsv, csv, json, jsonl and auto");
    }
  }

  /** Names of encodings. */
  static final class EncodingName implements ITypeConverter<Charset> {
    @Override
    public Charset convert(String text) {
      try {
        return Charset.forName(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(
            "'" + text + "' is unknown: try utf-8, utf-16, windows-1252 or shift_jis");
      }
    }
  }

  /** A character, or a name for TAB, which is hard to type. */
  static final class DelimiterName implements ITypeConverter<Character> {
    @Override
    public Character convert(String text) {
      if (text.equalsIgnoreCase("tab") || text.equals("\\t")) {
        return '\t';
      }
      if (!text.matches("[\\p{ASCII}&&[^\"\r\n]]")) {
        throw new TypeConversionException(
            "'" + text + "' is neither 'tab' nor one ASCII character other than a quote");
      }
      return text.charAt(0);
    }
  }

  /** Names of choices, in lower case. */
  static final class OnErrorName implements ITypeConverter<OnError> {
    @Override
    public OnError convert(String text) {
      return choose(OnError.class, text, "stop and skip");
    }
  }

  private static <E extends Enum<E>> E choose(Class<E> type, String text, String choices) {
    try {
      return Enum.valueOf(type, text.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException("'" + text + "' is unknown: choices are " + choices);
    }
  }
}
