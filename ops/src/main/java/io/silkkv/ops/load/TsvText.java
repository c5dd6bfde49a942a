package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.ops.base.ByteText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Keys and values as tab-separated text.
 *
 * <pre>
 * line   = key TAB value
 * key    = 1*unit
 * value  = *unit
 * unit   = byte / escape     ; any byte but LF and TAB
 * escape = "\t" / "\n" / "\r" / "\\" / "\x" HEX HEX
 * </pre>
 *
 * All other bytes are taken as they are. {@link TsvLines} refuses what people would mean otherwise,
 * and {@link #writeRecord} escapes it.
 */
public final class TsvText {
  /** As in CSV. The closing quote may be on a later line. */
  private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"]++|\"\")*+\"?");

  private static final Pattern NEEDLESSLY_QUOTED = Pattern.compile("\"[^\",]*+\"");

  private static final HexFormat HEX_ESCAPES = HexFormat.of().withPrefix("\\x");

  private TsvText() {}

  static KeyValue parse(byte[] line, boolean escapes) throws UnreadableLineException {
    int tab = indexOf(line, '\t');
    if (tab < 0) {
      boolean likeCsv = indexOf(line, ',') > 0 || indexOf(line, ';') > 0;
      throw new UnreadableLineException(
          "no TAB between key and value" + (likeCsv ? " (for CSV, use --format csv)" : ""));
    }
    if (tab == 0) {
      throw new UnreadableLineException("the key before the TAB is empty");
    }
    if (!escapes) {
      return new KeyValue(Arrays.copyOf(line, tab), Arrays.copyOfRange(line, tab + 1, line.length));
    }
    return new KeyValue(unescape(line, 0, tab), unescape(line, tab + 1, line.length));
  }

  static boolean isQuoted(byte[] field) {
    return field.length > 0
        && field[0] == '"'
        && QUOTED.matcher(new String(field, ISO_8859_1)).matches();
  }

  /** Whether a spreadsheet would have had to quote it; a plain string of JSON is not. */
  static boolean isQuotedForCause(byte[] field) {
    return isQuoted(field) && !NEEDLESSLY_QUOTED.matcher(new String(field, ISO_8859_1)).matches();
  }

  static int indexOf(byte[] line, char wanted) {
    for (int i = 0; i < line.length; i++) {
      if (line[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Writes a line that loads as these bytes without any option: it is UTF-8, and is not taken for
   * quoting, a header, a title or the start of another format.
   *
   * @param top whether it is the first of several
   */
  public static void writeRecord(OutputStream out, byte[] key, byte[] value, boolean top)
      throws IOException {
    byte[] keyText = escaped(key);
    byte[] valueText = escaped(value);
    boolean misleads =
        PlainText.isReserved(keyText)
            || isQuoted(keyText)
            || (top
                && HeaderHeuristics.misleads(
                    new String(keyText, UTF_8), new String(valueText, UTF_8)));
    out.write(misleads ? spelledOut(key) : keyText);
    out.write('\t');
    out.write(isQuotedForCause(valueText) ? spelledOut(value) : valueText);
    out.write('\n');
  }

  /** With an escape for its first byte. */
  private static byte[] spelledOut(byte[] field) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    text.write(HEX_ESCAPES.formatHex(field, 0, 1).getBytes(ISO_8859_1));
    text.write(escaped(Arrays.copyOfRange(field, 1, field.length)));
    return text.toByteArray();
  }

  private static byte[] escaped(byte[] field) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream(field.length);
    write(text, field);
    byte[] bytes = text.toByteArray();
    return ByteText.isUtf8(field) ? bytes : ByteText.printable(bytes).getBytes(UTF_8);
  }

  /** Writes a key or a value so that {@link #parse} reads the same bytes. */
  public static void write(OutputStream out, byte[] bytes) throws IOException {
    int plainFrom = 0;
    for (int i = 0; i < bytes.length; i++) {
      char escape =
          switch (bytes[i]) {
            case '\t' -> 't';
            case '\n' -> 'n';
            case '\r' -> 'r';
            case '\\' -> '\\';
            default -> 0;
          };
      if (escape != 0) {
        out.write(bytes, plainFrom, i - plainFrom);
        out.write('\\');
        out.write(escape);
        plainFrom = i + 1;
      }
    }
    out.write(bytes, plainFrom, bytes.length - plainFrom);
  }

  private static byte[] unescape(byte[] line, int from, int to) throws UnreadableLineException {
    int at = nextEscape(line, from, to);
    if (at == to) {
      return Arrays.copyOfRange(line, from, to);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(to - from);
    bytes.write(line, from, at - from);
    while (at < to) {
      int code = at + 1 < to ? line[at + 1] : -1;
      at += 2;
      switch (code) {
        case 't' -> bytes.write('\t');
        case 'n' -> bytes.write('\n');
        case 'r' -> bytes.write('\r');
        case '\\' -> bytes.write('\\');
        case 'x' -> {
          bytes.write(hexByte(line, at, to));
          at += 2;
        }
        default ->
            throw new UnreadableLineException(
                "bad escape at byte "
                    + (at - 1)
                    + " of the line: known are \\t \\n \\r \\\\ and \\xNN; write a backslash as"
                    + " \\\\, or use --no-escapes");
      }
      int plain = at;
      at = nextEscape(line, plain, to);
      bytes.write(line, plain, at - plain);
    }
    return bytes.toByteArray();
  }

  private static int nextEscape(byte[] line, int from, int to) {
    for (int i = from; i < to; i++) {
      if (line[i] == '\\') {
        return i;
      }
    }
    return to;
  }

  private static int hexByte(byte[] line, int at, int to) throws UnreadableLineException {
    int high = at + 1 < to ? Character.digit(line[at], 16) : -1;
    int low = at + 1 < to ? Character.digit(line[at + 1], 16) : -1;
    if (high < 0 || low < 0) {
      throw new UnreadableLineException(
          "\\x at byte "
              + (at - 1)
              + " of the line is not followed by two hex digits; see --no-escapes");
    }
    return high * 16 + low;
  }
}
