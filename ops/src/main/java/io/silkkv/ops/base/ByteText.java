package io.silkkv.ops.base;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Any bytes as a string, without loss. UTF-8 is decoded; every other byte is carried as the lone
 * surrogate U+DC00 plus its value, which no UTF-8 decodes to.
 */
public final class ByteText {
  private static final int CARRIED = 0xDC00;

  private ByteText() {}

  public static String decode(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer text = CharBuffer.allocate(bytes.length);
    while (decoder.decode(in, text, true).isError()) {
      text.put(carry(in.get()));
    }
    return text.flip().toString();
  }

  /** The inverse of {@link #decode}. */
  public static byte[] encode(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    for (int point : text.codePoints().toArray()) {
      if (isCarried(point)) {
        bytes.write(point - CARRIED);
      } else {
        bytes.writeBytes(Character.toString(point).getBytes(UTF_8));
      }
    }
    return bytes.toByteArray();
  }

  /** The character that {@link #encode} turns into this byte. */
  public static char carry(int value) {
    return (char) (CARRIED + (value & 0xFF));
  }

  public static boolean isUtf8(byte[] bytes) {
    return Arrays.equals(bytes, new String(bytes, UTF_8).getBytes(UTF_8));
  }

  /**
   * Text that is safe on a terminal: bytes that are not UTF-8, and those of control characters
   * other than LF and TAB, become {@code \xNN}.
   */
  public static String printable(byte[] bytes) {
    StringBuilder text = new StringBuilder(bytes.length);
    HexFormat escapes = HexFormat.of().withPrefix("\\x");
    for (int point : decode(bytes).codePoints().toArray()) {
      if (isCarried(point) || (Character.isISOControl(point) && point != '\n' && point != '\t')) {
        escapes.formatHex(text, encode(Character.toString(point)));
      } else {
        text.appendCodePoint(point);
      }
    }
    return text.toString();
  }

  /** As {@link #printable(byte[])}, for text that may carry bytes. */
  public static String printable(String text) {
    return printable(encode(text));
  }

  private static boolean isCarried(int point) {
    return (point & ~0xFF) == CARRIED;
  }
}
