package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ProxyInputStream;
import org.apache.commons.io.input.ReaderInputStream;

/**
 * A file as plain text: unpacked, converted to UTF-8 from the encoding that its byte order mark or
 * the user names, and without the lines to skip. All other bytes stay as they are.
 *
 * @param head what {@code bytes} begins with, one character per byte
 * @param marked whether the file had a byte order mark
 */
record PlainText(InputStream bytes, String head, boolean marked) {
  private static final int HEAD_BYTES = 64 << 10;

  private static final String GZIP = "\037\213\010";
  private static final String UTF8_MARK = "\357\273\277";

  /** Two characters of ASCII. Not TAB, so that the four bytes lie within a key. */
  private static final Pattern UTF16 = Pattern.compile("([ -\177\r\n]\0){2}|(\0[ -\177\r\n]){2}");

  private static final Pattern RESERVED =
      Pattern.compile(
          String.join("|", GZIP, UTF8_MARK, "\377\376|\376\377|\0\0\376\377")
              + ("|" + UTF16 + "|" + ForeignFormat.ANY));

  static PlainText of(InputStream saved, Dialect dialect) throws IOException {
    InputStream file = new BufferedInputStream(saved);
    BOMInputStream unmarked =
        BOMInputStream.builder()
            .setInputStream(isPacked(file) ? gunzip(file) : file)
            .setByteOrderMarks(
                ByteOrderMark.UTF_8,
                ByteOrderMark.UTF_16LE,
                ByteOrderMark.UTF_16BE,
                ByteOrderMark.UTF_32LE,
                ByteOrderMark.UTF_32BE)
            .get();
    Charset charset =
        unmarked.hasBOM() ? Charset.forName(unmarked.getBOMCharsetName()) : dialect.encoding();
    InputStream text =
        new BufferedInputStream(
            charset == null || charset.equals(UTF_8) ? unmarked : toUtf8(unmarked, charset));
    String start = peek(text, HEAD_BYTES);
    ForeignFormat.refuse(start);
    if (charset == null && !dialect.meaning().verbatim() && UTF16.matcher(start).lookingAt()) {
      throw new IOException(
          "it looks like UTF-16 without a byte order mark; give --encoding utf-16le or utf-16be,"
              + " or keep its bytes with --verbatim");
    }
    return new PlainText(text, start, unmarked.hasBOM()).skipLines(dialect.skipLines());
  }

  /** Whether a file that begins with these bytes would be converted or refused. */
  static boolean isReserved(byte[] start) {
    return RESERVED.matcher(new String(start, ISO_8859_1)).lookingAt();
  }

  /** Files that were joined have a byte order mark at the start of later lines too. */
  static byte[] withoutMark(byte[] line) {
    int length = UTF8_MARK.length();
    return line.length >= length && UTF8_MARK.equals(new String(line, 0, length, ISO_8859_1))
        ? Arrays.copyOfRange(line, length, line.length)
        : line;
  }

  /** The rest after so many lines, which end with LF, CRLF or CR. This text is used up. */
  PlainText skipLines(int count) throws IOException {
    int skipped = 0;
    int length = 0;
    while (skipped < count) {
      int next = bytes.read();
      if (next < 0) {
        break;
      }
      if (next == '\n' || (next == '\r' && !peek(bytes, 1).equals("\n"))) {
        skipped++;
        length = 0;
      } else if (++length > LoadReader.LINE_BYTES_MAX) {
        throw new IOException("line " + (skipped + 1) + " is " + LineRecords.TOO_LONG);
      }
    }
    return new PlainText(bytes, peek(bytes, HEAD_BYTES), marked);
  }

  /** The lines of the head, without a last one that may be cut off. */
  String wholeLines() {
    int end = head.length() < HEAD_BYTES ? -1 : head.lastIndexOf('\n');
    return end > 1 ? head.substring(0, end) : head;
  }

  private static String peek(InputStream buffered, int count) throws IOException {
    buffered.mark(count);
    String next = new String(buffered.readNBytes(count), ISO_8859_1);
    buffered.reset();
    return next;
  }

  private static boolean isPacked(InputStream buffered) throws IOException {
    return peek(buffered, GZIP.length()).equals(GZIP);
  }

  /** Not the JDK's stream, which takes damage in the header of a later member for the end. */
  private static InputStream gunzip(InputStream packed) throws IOException {
    String damaged = "its gzip data is damaged or cut off; copy or pack it again";
    // The library keeps the name and the comment of a header, whatever their length.
    MeteredStream meter = new MeteredStream(packed);
    meter.allow(LoadReader.LINE_BYTES_MAX);
    try {
      var gzip =
          GzipCompressorInputStream.builder().setInputStream(meter).setDecompressConcatenated(true);
      InputStream unpacked =
          new ProxyInputStream(gzip.get()) {
            @Override
            protected void beforeRead(int wanted) {
              meter.allow(LoadReader.LINE_BYTES_MAX);
            }
          };
      return explaining(unpacked, IOException.class, damaged);
    } catch (IOException e) {
      throw new IOException(damaged, e);
    }
  }

  private static InputStream toUtf8(InputStream in, Charset charset) throws IOException {
    var reader = new InputStreamReader(in, charset.newDecoder());
    return explaining(
        ReaderInputStream.builder().setReader(reader).setCharset(UTF_8).get(),
        CharacterCodingException.class,
        "it is not valid " + charset + "; save it as UTF-8, or name its --encoding");
  }

  /** Gives one kind of failure a message for the user. */
  private static InputStream explaining(
      InputStream source, Class<? extends IOException> failure, String message) {
    return new ProxyInputStream(source) {
      @Override
      protected void handleIOException(IOException e) throws IOException {
        throw failure.isInstance(e) ? new IOException(message, e) : e;
      }
    };
  }
}
