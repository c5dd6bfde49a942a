package io.silkkv.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.router.KeyOrder;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchPosition;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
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

  private final WatchCursor base;

  /**
   * Since the base. Each event has a token, which must not cost a copy of all shards' positions.
   */
  private final @Nullable Move last;

  /**
   * @param positions take the place of those that they overlap
   * @param count of the positions of this move and of all before it
   */
  private record Move(List<WatchPosition> positions, @Nullable Move before, int count) {}

  WatchToken(WatchCursor cursor) {
    this(cursor, null);
  }

  private WatchToken(WatchCursor base, @Nullable Move last) {
    this.base = base;
    this.last = last;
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

  /** The watched key or prefix. */
  ByteString key() {
    return base.getKey();
  }

  /** Whether keys remain to be scanned before the first change. */
  boolean isBeforeScan() {
    return base.hasScanFrom();
  }

  WatchCursor cursor() {
    if (last == null) {
      return base;
    }
    Deque<Move> moves = new ArrayDeque<>();
    for (Move move = last; move != null; move = move.before()) {
      moves.addFirst(move);
    }
    NavigableMap<ByteString, WatchPosition> byStart = new TreeMap<>(KeyOrder::compare);
    base.getPositionsList().forEach(position -> byStart.put(position.getStart(), position));
    for (Move move : moves) {
      for (WatchPosition newer : move.positions()) {
        ByteString start = newer.getStart();
        ByteString end = newer.getEnd();
        (end.isEmpty() ? byStart.tailMap(start) : byStart.subMap(start, end)).clear();
        byStart.put(start, newer);
      }
    }
    return base.toBuilder().clearPositions().addAllPositions(byStart.values()).build();
  }

  /** With positions in the place of those that they overlap. */
  WatchToken moved(List<WatchPosition> newer) {
    if (newer.isEmpty()) {
      return this;
    }
    int count = newer.size() + (last == null ? 0 : last.count());
    WatchToken next = new WatchToken(base, new Move(newer, last, count));
    return count <= base.getPositionsCount() ? next : new WatchToken(next.cursor());
  }

  /** Whether a version of a key is behind it, so that the watch will bring it. */
  boolean precedes(ByteString key, long version) {
    WatchCursor cursor = cursor();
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
    WatchCursor cursor = cursor();
    ByteBuffer bytes = ByteBuffer.allocate(1 + cursor.getSerializedSize() + Integer.BYTES);
    bytes.put(VERSION).put(cursor.toByteArray());
    bytes.putInt(checksum(bytes.array(), bytes.position()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof WatchToken token && cursor().equals(token.cursor());
  }

  @Override
  public int hashCode() {
    return cursor().hashCode();
  }
}
