package io.silkkv.ops.load;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Records of one line each. Lines end with LF or CRLF, or with CR in a file that has no others.
 * Blank lines are passed over. It holds one line at a time, and no more of it than {@link
 * LoadReader#LINE_BYTES_MAX}. Not thread-safe.
 */
final class LineRecords implements RecordSource {
  static final String TOO_LONG = "longer than " + LoadReader.LINE_BYTES_MAX + " bytes";

  /** Of a line that is passed over. What has no end so far is no file of lines. */
  private static final int PASSED_BYTES_MAX = 256 << 20;

  private static final byte DOS_END_OF_FILE = 0x1A;

  /** What a line says; null when it is no record. */
  @FunctionalInterface
  interface Parser {
    /**
     * @param ended false for a last line without a line end
     */
    @Nullable KeyValue parse(byte[] line, boolean ended)
        throws UnreadableLineException, AmbiguousInputException;
  }

  private final InputStream in;
  private final Parser parser;
  private final boolean keepCr;
  private final boolean stripMarks;
  private final char lineEnd;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream(1 << 12);
  private final byte[] buffer = new byte[1 << 16];

  /** What of the buffer is still to be read. */
  private int position;

  private int end;
  private long number;

  /** Whether the latest line was left at the limit, before its end. */
  private boolean withinLine;

  /**
   * @param stripMarks false where a byte order mark at the start of a line may be part of a key
   */
  LineRecords(PlainText text, Dialect dialect, boolean stripMarks, Parser parser) {
    this.in = text.bytes();
    this.parser = parser;
    this.stripMarks = stripMarks;
    this.keepCr = dialect.meaning().keepCr();
    this.number = dialect.skipLines();
    String head = text.head().strip();
    this.lineEnd = !keepCr && head.contains("\r") && !head.contains("\n") ? '\r' : '\n';
  }

  @Override
  public @Nullable KeyValue next() throws IOException, UnreadableLineException {
    if (withinLine) {
      passRestOfLine();
    }
    while (position < end || fill()) {
      boolean ended = readLine();
      number++;
      if (line.size() > LoadReader.LINE_BYTES_MAX) {
        withinLine = !ended;
        throw new UnreadableLineException(TOO_LONG);
      }
      byte[] bytes = withoutCr(line.toByteArray());
      boolean hadCr = bytes.length < line.size();
      if (stripMarks) {
        bytes = PlainText.withoutMark(bytes);
      }
      KeyValue record = isBlank(bytes) ? null : parser.parse(bytes, ended || hadCr);
      if (record != null) {
        return record;
      }
    }
    return null;
  }

  @Override
  public long line() {
    return number;
  }

  /** Reads a line until it ends or exceeds the limit, and tells if it had an end. */
  private boolean readLine() throws IOException {
    line.reset();
    boolean ended = false;
    while (!ended && line.size() <= LoadReader.LINE_BYTES_MAX && (position < end || fill())) {
      int from = position;
      position = nextLineEnd();
      line.write(
          buffer, from, Math.min(position - from, LoadReader.LINE_BYTES_MAX + 1 - line.size()));
      ended = position < end;
      position += ended ? 1 : 0;
    }
    return ended;
  }

  private void passRestOfLine() throws IOException {
    for (long passed = line.size(); withinLine && fill(); passed += end) {
      if (passed > PASSED_BYTES_MAX) {
        throw new IOException(
            "line "
                + number
                + " has no end within "
                + (PASSED_BYTES_MAX >> 20)
                + " MiB; is it the right file?");
      }
      position = nextLineEnd();
      withinLine = position == end;
    }
    position += withinLine ? 0 : 1;
    withinLine = false;
  }

  private int nextLineEnd() {
    for (int i = position; i < end; i++) {
      if (buffer[i] == '\n' || buffer[i] == lineEnd) {
        return i;
      }
    }
    return end;
  }

  private boolean fill() throws IOException {
    position = 0;
    end = Math.max(0, in.read(buffer));
    return end > 0;
  }

  private byte[] withoutCr(byte[] bytes) {
    int length = bytes.length;
    while (!keepCr && length > 0 && bytes[length - 1] == '\r') {
      length--;
    }
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  /** Spaces before a TAB are a key; TABs alone are an empty row of a spreadsheet. */
  private static boolean isBlank(byte[] bytes) {
    for (byte b : bytes) {
      if (b != ' ' && b != '\r' && b != DOS_END_OF_FILE && !(b == '\t' && bytes[0] == '\t')) {
        return false;
      }
    }
    return true;
  }
}
