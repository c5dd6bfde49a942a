package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.silkkv.ops.base.ByteText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Keys and values as tab-separated text.
 *
 * <pre>
 * line   = key TAB value
 * key    = 1*unit
 * value  = *unit             ; further TABs belong to the value
 * unit   = byte / escape     ; any byte but LF, and in a key but TAB
 * escape = "\t" / "\n" / "\r" / "\\" / "\x" HEX HEX
 * </pre>
 *
 * All other bytes are taken as they are.
 */
public final class TsvText {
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
    byte[] key = unescape(line, 0, tab);
    boolean binaryKey = key.length < tab && ByteText.isUtf8(Arrays.copyOf(line, tab));
    return new KeyValue(key, unescape(line, tab + 1, line.length), null, binaryKey);
  }

  static int indexOf(byte[] line, char wanted) {
    for (int i = 0; i < line.length; i++) {
      if (line[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  /** As {@link #write}, and so that the line is not taken for the start of gzip or UTF-16. */
  public static void writeKey(OutputStream out, byte[] key) throws IOException {
    ByteArrayOutputStream escaped = new ByteArrayOutputStream(key.length);
    write(escaped, key);
    byte[] text = escaped.toByteArray();
    if (!PlainText.isReserved(text)) {
      out.write(text);
    } else {
      out.write(("\\x" + HexFormat.of().toHexDigits(key[0])).getBytes(ISO_8859_1));
      write(out, Arrays.copyOfRange(key, 1, key.length));
    }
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
