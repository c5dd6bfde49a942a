package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;

/**
 * What the commit of an {@link Intent} will do to one key.
 *
 * <pre>
 * write = 1:u8 key value expires-at:varint                (put)
 *       | 2:u8 key                                        (delete)
 *       | 3:u8 key value-bytes:varint expires-at:varint   (touch)
 * </pre>
 *
 * @param value empty unless it is a put
 * @param valueBytes length of the value that the commit writes
 * @param expiresAt by the shard's clock; 0 for never
 */
public record PreparedWrite(Kind kind, Slice key, Slice value, long valueBytes, long expiresAt) {
  /** The kinds of writes. */
  public enum Kind {
    PUT,
    DELETE,
    /** Puts the value that the key has. The key is locked, so the commit can read it. */
    TOUCH
  }

  /** Of a put or the delete of one key. */
  public static PreparedWrite of(WriteBatch.Mutation mutation) {
    return mutation instanceof WriteBatch.Put put
        ? new PreparedWrite(Kind.PUT, put.key(), put.value(), put.value().length(), put.expiresAt())
        : new PreparedWrite(Kind.DELETE, mutation.key(), Slice.EMPTY, 0, 0);
  }

  PreparedWrite asTouch() {
    return new PreparedWrite(Kind.TOUCH, key, Slice.EMPTY, valueBytes, expiresAt);
  }

  PreparedWrite copy() {
    return new PreparedWrite(
        kind, key.copy(), value.isEmpty() ? Slice.EMPTY : value.copy(), valueBytes, expiresAt);
  }

  PreparedWrite shifted(long millis) {
    return expiresAt == 0
        ? this
        : new PreparedWrite(kind, key, value, valueBytes, expiresAt + millis);
  }

  void encode(ByteWriter out) {
    switch (kind) {
      case PUT -> out.u8(1).bytes(key).bytes(value).varint(expiresAt);
      case DELETE -> out.u8(2).bytes(key);
      case TOUCH -> out.u8(3).bytes(key).varint(valueBytes).varint(expiresAt);
    }
  }

  static PreparedWrite decode(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> of(new WriteBatch.Put(in.bytes(), in.bytes(), in.varint()));
      case 2 -> of(new WriteBatch.Delete(in.bytes()));
      case 3 -> new PreparedWrite(Kind.TOUCH, in.bytes(), Slice.EMPTY, in.varint(), in.varint());
      default -> throw in.corrupt("unknown kind of write " + kind);
    };
  }
}
