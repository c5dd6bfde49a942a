package io.silkkv.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.router.KeyOrder;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchPosition;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * How far a watch has come. Any client of the same cluster can go on from it with {@link
 * WatchOptions#after}. Its text is safe in URLs and shells, and shows the watched key or prefix to
 * whoever decodes it. Immutable.
 *
 * <pre>
 * text = base64url(version:u8 (1)  cursor  crc32c:u32)     (no padding)
 * </pre>
 *
 * <p>The cursor is a {@code silkkv.v1.WatchCursor}. The checksum is big-endian and covers all
 * before.
 */
public final class WatchToken {
  private static final byte VERSION = 1;

  private final WatchCursor cursor;

  WatchToken(WatchCursor cursor) {
    this.cursor = cursor;
  }

  /**
   * Reads what {@link #toString} gave.
   *
   * @throws KvException.InvalidRequest when the text is no token, or a damaged one
   */
  public static WatchToken parse(String text) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text.strip());
      int end = bytes.length - Integer.BYTES;
      if (end < 1 || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes, end)) {
        throw damaged();
      }
      if (bytes[0] != VERSION) {
        throw refused("is from a newer client");
      }
      return new WatchToken(WatchCursor.parseFrom(ByteBuffer.wrap(bytes, 1, end - 1)));
    } catch (IllegalArgumentException | InvalidProtocolBufferException malformed) {
      throw damaged();
    }
  }

  private static KvException damaged() {
    return refused("is damaged, or is no token of a watch");
  }

  static KvException refused(String why) {
    return new KvException.InvalidRequest(
        ErrorReason.INVALID_ARGUMENT, "the token " + why + "; watch without it", "token", false);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  WatchCursor cursor() {
    return cursor;
  }

  /** With positions in the place of those that they overlap. Both lists are in key order. */
  WatchToken moved(List<WatchPosition> newer) {
    WatchCursor.Builder next = cursor.toBuilder().clearPositions();
    int taken = 0;
    for (WatchPosition old : cursor.getPositionsList()) {
      while (taken < newer.size() && KeyOrder.isBefore(newer.get(taken).getStart(), old.getEnd())) {
        next.addPositions(newer.get(taken++));
      }
      if (taken == 0 || !KeyOrder.isBefore(old.getStart(), newer.get(taken - 1).getEnd())) {
        next.addPositions(old);
      }
    }
    return new WatchToken(next.build());
  }

  /** Whether a version of a key is behind it, so that the watch will bring it. */
  boolean precedes(ByteString key, long version) {
    int found =
        Collections.binarySearch(
            cursor.getPositionsList(),
            WatchPosition.newBuilder().setStart(key).build(),
            Comparator.comparing(WatchPosition::getStart, KeyOrder::compare));
    return version > cursor.getPositions(found >= 0 ? found : -found - 2).getSequence();
  }

  /** The token as text, for {@link #parse}. */
  @Override
  public String toString() {
    ByteBuffer bytes = ByteBuffer.allocate(1 + cursor.getSerializedSize() + Integer.BYTES);
    bytes.put(VERSION).put(cursor.toByteArray());
    bytes.putInt(checksum(bytes.array(), bytes.position()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof WatchToken token && cursor.equals(token.cursor);
  }

  @Override
  public int hashCode() {
    return cursor.hashCode();
  }
}
