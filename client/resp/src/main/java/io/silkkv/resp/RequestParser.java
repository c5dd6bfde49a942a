package io.silkkv.resp;

import io.netty.buffer.ByteBuf;
import io.silkkv.router.Limits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the bytes of one connection into requests, however they arrive. It allocates nothing for a
 * length that is only announced. Not thread-safe.
 *
 * <pre>
 * request := array | inline
 * array   := "*" count CRLF ("$" length CRLF byte{length} CRLF){count}
 * inline  := text CR? LF                   see {@link InlineWords}
 * </pre>
 *
 * <p>Nothing nests: any other element of an array is malformed.
 */
final class RequestParser {
  static final int MAX_LINE_BYTES = 64 << 10;
  static final int MAX_WORD_BYTES = Limits.DEFAULT.valueBytes();

  /** By {@link Args#bytes}. */
  static final int MAX_REQUEST_BYTES = 32 << 20;

  static final int MAX_WORDS = 500_000;

  /** Redis' own limit. A longer word is not worth skipping. */
  private static final int MAX_SKIPPED_BYTES = 512 << 20;

  private static final int ANONYMOUS_WORDS = 10;
  private static final int ANONYMOUS_WORD_BYTES = 16 << 10;

  private final BooleanSupplier admitted;
  private List<String> words = new ArrayList<>();
  private long bytes;
  private long missingWords;

  /** Of the word whose header has been read; else -1. */
  private int length = -1;

  private boolean skipping;

  /** So many bytes are known to hold no end of the current line. */
  private int searched;

  /**
   * @param admitted whether the client may send more than a login needs
   */
  RequestParser(BooleanSupplier admitted) {
    this.admitted = admitted;
  }

  /** Of the words of the unfinished request. */
  long heldBytes() {
    return bytes;
  }

  /** Consumes what it can; null when the next request needs more bytes. */
  @Nullable Request next(ByteBuf in) {
    try {
      Request request = null;
      int before = -1;
      while (request == null && in.isReadable() && in.readerIndex() != before) {
        before = in.readerIndex();
        request = missingWords == 0 ? begin(in) : length < 0 ? header(in) : word(in);
      }
      return request;
    } catch (Refusal malformed) {
      drop();
      return new Request.Malformed("ERR Protocol error: " + malformed.getMessage());
    }
  }

  /** Forgets the words of the unfinished request. */
  void drop() {
    words = new ArrayList<>();
    bytes = 0;
  }

  private @Nullable Request begin(ByteBuf in) {
    boolean array = in.getByte(in.readerIndex()) == '*';
    String line = line(in, array ? "too big mbulk count string" : "too big inline request");
    if (line == null) {
      return null;
    } else if (!array) {
      List<String> inline = InlineWords.of(line);
      return inline.isEmpty() ? null : new Args(inline);
    }
    long count = number(line, "invalid multibulk length");
    if (count > MAX_WORDS) {
      throw new Refusal("invalid multibulk length");
    } else if (count > ANONYMOUS_WORDS && !admitted.getAsBoolean()) {
      throw new Refusal("unauthenticated multibulk length");
    }
    missingWords = Math.max(count, 0);
    skipping = false;
    return null;
  }

  private @Nullable Request header(ByteBuf in) {
    char type = (char) in.getUnsignedByte(in.readerIndex());
    if (type != '$') {
      throw new Refusal("expected '$', got '" + type + "'");
    }
    String line = line(in, "too big bulk count string");
    if (line == null) {
      return null;
    }
    long announced = number(line, "invalid bulk length");
    if (announced < 0 || announced > MAX_SKIPPED_BYTES) {
      throw new Refusal("invalid bulk length");
    } else if (announced > ANONYMOUS_WORD_BYTES && !admitted.getAsBoolean()) {
      throw new Refusal("unauthenticated bulk length");
    }
    length = (int) announced;
    if (skipping
        || (length <= MAX_WORD_BYTES && bytes + length + Args.WORD_BYTES <= MAX_REQUEST_BYTES)) {
      return null;
    }
    // After a closed connection, clients would send this and their other commands again.
    skipping = true;
    drop();
    return new Request.TooLarge(
        length > MAX_WORD_BYTES
            ? "ERR an argument has "
                + length
                + " bytes, the limit is "
                + MAX_WORD_BYTES
                + ": split it over several keys"
            : "ERR the request exceeds " + MAX_REQUEST_BYTES + " bytes: split it");
  }

  private @Nullable Request word(ByteBuf in) {
    if (skipping) {
      int skipped = Math.min(length, in.readableBytes());
      in.skipBytes(skipped);
      length -= skipped;
    }
    if (in.readableBytes() < length + 2) {
      return null;
    }
    String word = read(in, length);
    if (in.readByte() != '\r' || in.readByte() != '\n') {
      throw new Refusal("expected CRLF after a bulk string");
    }
    length = -1;
    missingWords--;
    if (skipping) {
      return null;
    }
    words.add(word);
    bytes += Args.WORD_BYTES + (long) word.length();
    if (missingWords > 0) {
      return null;
    }
    Args args = new Args(words);
    drop();
    return args;
  }

  /** Without its LF. */
  private @Nullable String line(ByteBuf in, String tooLong) {
    int start = in.readerIndex();
    int visible = Math.min(in.readableBytes(), MAX_LINE_BYTES);
    int end = in.indexOf(start + searched, start + visible, (byte) '\n');
    if (end < 0) {
      if (visible == MAX_LINE_BYTES) {
        throw new Refusal(tooLong);
      }
      searched = visible;
      return null;
    }
    searched = 0;
    String line = read(in, end - start);
    in.skipBytes(1);
    return line;
  }

  private static long number(String line, String error) {
    return Args.integer(line.endsWith("\r") ? line.substring(1, line.length() - 1) : "", error);
  }

  private static String read(ByteBuf in, int count) {
    return in.readCharSequence(count, StandardCharsets.ISO_8859_1).toString();
  }
}
