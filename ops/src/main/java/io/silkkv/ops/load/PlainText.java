package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns a file as it was saved into plain text: unpacked, converted to UTF-8 where its encoding is
 * known, without a byte order mark. All other bytes stay as they are.
 */
final class PlainText {
  private static final Pattern SEPARATOR = Pattern.compile("[\t,;|{\\[]");
  private static final Pattern TAR = Pattern.compile("(?s).{256}\0ustar");

  private PlainText() {}

  /**
   * @param encoding null to detect it
   */
  static Lookahead of(InputStream saved, @Nullable Charset encoding) throws IOException {
    Lookahead text = new Lookahead(saved);
    if (text.signature() == Signature.GZIP) {
      text = new Lookahead(new Gunzip(text));
    }
    Charset charset = encoding == null ? detect(text) : encoding;
    if (!charset.equals(UTF_8)) {
      text = new Lookahead(new ToUtf8(text, charset));
    }
    text.skipByteOrderMark();
    if (TAR.matcher(text.firstLine()).lookingAt()) {
      throw new IOException("it is a tar archive; unpack it, or pipe it in with tar -xOf");
    }
    return text;
  }

  /** Reads gzip data up to its checksum; anything else has none. */
  static void verify(InputStream saved) throws IOException {
    Lookahead packed = new Lookahead(saved);
    if (packed.signature() == Signature.GZIP) {
      try (InputStream text = new Gunzip(packed)) {
        text.transferTo(OutputStream.nullOutputStream());
      }
    }
  }

  private static Charset detect(Lookahead text) throws IOException {
    Signature signature = text.signature();
    String title = signature.title();
    return switch (signature) {
      case UTF8 -> UTF_8;
      case UTF16_LE, UTF16_BE, UTF32_LE, UTF32_BE -> ifText(text, Charset.forName(title));
      case GZIP, ZSTD, XZ, BZIP2 ->
          throw new IOException(
              "it is packed with " + title + "; pipe it through " + title + " -dc");
      case ZIP, OFFICE -> throw new IOException("it is " + title + "; save its data as CSV");
      case NONE -> {
        Charset likely = unmarkedUtf16(text.peek(4));
        yield likely == null ? UTF_8 : ifText(text, likely);
      }
    };
  }

  /** The byte order in which the first two characters are ASCII, if there is one. */
  static @Nullable Charset unmarkedUtf16(byte[] head) {
    if (head.length < 4) {
      return null;
    }
    if (isAscii(head[0], head[1]) && isAscii(head[2], head[3])) {
      return StandardCharsets.UTF_16LE;
    }
    return isAscii(head[1], head[0]) && isAscii(head[3], head[2])
        ? StandardCharsets.UTF_16BE
        : null;
  }

  /** Not TAB: the four bytes would then be more than a key, whose writer avoids this form. */
  private static boolean isAscii(byte low, byte high) {
    return high == 0 && (low >= ' ' || low == '\r' || low == '\n');
  }

  /** A binary key may begin as UTF-16 does, but what follows it does not decode to records. */
  private static Charset ifText(Lookahead text, Charset charset) throws IOException {
    String sample = new String(text.peek(Lookahead.SAMPLE_BYTES), charset);
    return SEPARATOR.matcher(sample).find() && sample.indexOf(0) < 0 ? charset : UTF_8;
  }

  /** Converts text, and fails where a decoder would replace a character. */
  private static final class ToUtf8 extends ChunkStream {
    private final Charset charset;
    private final Reader reader;
    private final CharBuffer chars = CharBuffer.allocate(8 << 10);
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    ToUtf8(InputStream in, Charset charset) {
      this.charset = charset;
      this.reader = new InputStreamReader(in, charset.newDecoder());
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      try {
        while (!bytes.hasRemaining()) {
          if (reader.read(chars.clear()) < 0) {
            return -1;
          }
          bytes = UTF_8.newEncoder().encode(chars.flip());
        }
      } catch (CharacterCodingException e) {
        throw new IOException(
            "it is not valid " + charset + "; save it as UTF-8, or name its --encoding", e);
      }
      int count = Math.min(length, bytes.remaining());
      bytes.get(into, from, count);
      return count;
    }

    @Override
    public void close() throws IOException {
      reader.close();
    }
  }
}
