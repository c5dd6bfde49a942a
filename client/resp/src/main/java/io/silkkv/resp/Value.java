package io.silkkv.resp;

import io.silkkv.router.Limits;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * What a key holds, and how the cluster stores it.
 *
 * <pre>
 * value  := string                 unless it begins with the header
 *         | header "s" string
 *         | header "h" (item item)+   fields and their values, oldest field first
 * header := 0xFF "RESP" 0x00
 * item   := length byte{length}    length: 4 bytes, big-endian
 * </pre>
 *
 * <p>So other clients of the cluster read, count and watch strings as they are. No UTF-8 text
 * begins with the header.
 */
sealed interface Value permits Value.Text, Hash {
  String HEADER = "\377RESP\0";
  int MAX_BYTES = Limits.DEFAULT.valueBytes();

  byte[] encode();

  /** About the length of {@link #encode}. */
  long bytes();

  static Value decode(byte[] stored) {
    String text = Bytes.text(stored);
    if (!text.startsWith(HEADER)) {
      return new Text(text);
    } else if (text.startsWith("s", HEADER.length())) {
      return new Text(text.substring(HEADER.length() + 1));
    } else if (text.startsWith("h", HEADER.length())) {
      return Hash.decode(ByteBuffer.wrap(stored).position(HEADER.length() + 1));
    }
    throw unreadable();
  }

  /** What {@code TYPE} calls a stored value. */
  static String typeOf(byte[] stored) {
    String start = Bytes.text(Arrays.copyOf(stored, HEADER.length() + 1));
    return start.equals(HEADER + "h") ? "hash" : "string";
  }

  static Refusal unreadable() {
    return Refusal.ownLimit(
        "ERR the key's value has a format that this gateway does not know: upgrade it, or delete the key");
  }

  /** A string. */
  record Text(String text) implements Value {
    private static final long REDIS_MAX_BYTES = 512 << 20;

    public Text {
      checkLength(text.length() + (text.startsWith(HEADER) ? HEADER.length() + 1L : 0));
    }

    static void checkLength(long bytes) {
      if (bytes > MAX_BYTES) {
        String text = "ERR string exceeds maximum allowed size (proto-max-bulk-len)";
        throw bytes < REDIS_MAX_BYTES ? Refusal.ownLimit(text) : new Refusal(text);
      }
    }

    @Override
    public long bytes() {
      return text.length();
    }

    @Override
    public byte[] encode() {
      return Bytes.of(text.startsWith(HEADER) ? HEADER + "s" + text : text);
    }
  }
}
