package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.net.Payload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A request of the {@link TakeoverChecks}. A "no" is a refusal. Numbers are big-endian.
 *
 * <pre>
 * TAKEOVER_CHECK  question(bytes, limit in ms)     -> the time needed, in ms:i64
 * SUPPORT         question(last term, last index)  -> nothing
 * CARRY           any bytes                        -> nothing
 *
 * question(first, second) = group:16 first:i64 second:i64 peer:utf8
 * </pre>
 *
 * @param peer the addressee
 */
record TakeoverQuestion(RaftGroupId group, long first, long second, RaftPeerId peer) {
  private static final int FIXED_BYTES = 4 * Long.BYTES;

  static TakeoverQuestion of(ByteBuffer in) {
    return new TakeoverQuestion(
        RaftGroupId.valueOf(new UUID(in.getLong(), in.getLong())),
        in.getLong(),
        in.getLong(),
        RaftPeerId.valueOf(StandardCharsets.UTF_8.decode(in).toString()));
  }

  Payload encode() {
    byte[] name = peer.toByteString().toByteArray();
    return new Payload.Bytes(
        ByteBuffer.allocate(FIXED_BYTES + name.length)
            .put(group.toByteString().toByteArray())
            .putLong(first)
            .putLong(second)
            .put(name)
            .array());
  }
}
