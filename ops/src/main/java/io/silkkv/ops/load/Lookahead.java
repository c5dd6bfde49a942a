package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** A stream whose next bytes can be seen before they are read, also a pipe's. Not thread-safe. */
final class Lookahead extends BufferedInputStream {
  /** The most that is looked at to detect how a file is written. */
  static final int SAMPLE_BYTES = 64 << 10;

  private boolean hadByteOrderMark;

  Lookahead(InputStream in) {
    super(in, SAMPLE_BYTES);
  }

  byte[] peek(int bytes) throws IOException {
    mark(bytes + 1);
    byte[] head = readNBytes(bytes);
    reset();
    return head;
  }

  Signature signature() throws IOException {
    return Signature.of(peek(Signature.BYTES_MAX));
  }

  void skipByteOrderMark() throws IOException {
    hadByteOrderMark = signature() == Signature.UTF8;
    if (hadByteOrderMark) {
      skipNBytes(Signature.UTF8.length());
    }
  }

  boolean hadByteOrderMark() {
    return hadByteOrderMark;
  }

  /** One character per byte. */
  String sample() throws IOException {
    return new String(peek(SAMPLE_BYTES), ISO_8859_1);
  }

  /** The sample up to the LF of the first line with text: a slow pipe need not deliver more. */
  String firstLine() throws IOException {
    StringBuilder line = new StringBuilder();
    boolean hasText = false;
    mark(SAMPLE_BYTES + 1);
    for (int next = read(); next >= 0 && line.length() < SAMPLE_BYTES; next = read()) {
      line.append((char) next);
      hasText |= next > ' ';
      if (hasText && next == '\n') {
        break;
      }
    }
    reset();
    return line.toString();
  }

  /** Reads past a line that ends with LF, CRLF or CR; false at the end of the stream. */
  boolean skipLine() throws IOException {
    int next;
    do {
      next = read();
    } while (next >= 0 && next != '\n' && next != '\r');
    if (next == '\r' && Arrays.equals(peek(1), new byte[] {'\n'})) {
      next = read();
    }
    return next >= 0;
  }
}
