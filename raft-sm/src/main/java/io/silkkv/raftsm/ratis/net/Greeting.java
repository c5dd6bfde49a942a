package io.silkkv.raftsm.ratis.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the two ends of a connection tell each other before anything else.
 *
 * <pre>
 * greeting = promiseMillis:i64 peerId:text incarnation:text     a reader skips what follows
 * text     = length:u16 utf8
 * </pre>
 *
 * @param peerId empty if the sender does not tell it
 * @param incarnation the sender's incarnation id; null while it has none
 * @param promiseMillis its shortest election timeout; 0 if it does not tell it
 */
public record Greeting(String peerId, @Nullable String incarnation, long promiseMillis) {
  Payload encode() {
    byte[] peer = peerId.getBytes(UTF_8);
    byte[] named = incarnation == null ? new byte[0] : incarnation.getBytes(UTF_8);
    return new Payload.Bytes(
        ByteBuffer.allocate(Long.BYTES + 2 * Character.BYTES + peer.length + named.length)
            .putLong(promiseMillis)
            .putChar((char) peer.length)
            .put(peer)
            .putChar((char) named.length)
            .put(named)
            .array());
  }

  static Greeting decode(ByteBuffer in) {
    long promiseMillis = in.getLong();
    String peerId = text(in);
    String incarnation = text(in);
    return new Greeting(peerId, incarnation.isEmpty() ? null : incarnation, promiseMillis);
  }

  private static String text(ByteBuffer in) {
    byte[] bytes = new byte[in.getChar()];
    in.get(bytes);
    return new String(bytes, UTF_8);
  }
}
