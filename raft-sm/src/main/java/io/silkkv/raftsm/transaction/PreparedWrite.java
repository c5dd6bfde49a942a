package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.ArithmeticCodec;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.router.Arithmetic;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What the commit of an {@link Intent} will do to one key or range.
 *
 * <pre>
 * write = 1:u8 key value expires-at:varint                (put)
 *       | 2:u8 key                                        (delete)
 *       | 3:u8 key value-bytes:varint expires-at:varint   (touch)
 *       | 4:u8 key end                                    (range delete; level 9)
 *       | 5:u8 place:varint write                         (with its place; level 9)
 *       | 6:u8 key arithmetic expires-at:varint           ({@link ArithmeticCodec}; level 10)
 * </pre>
 *
 * @param value of a put, or the end of a range; else empty
 * @param valueBytes length of the value that the commit writes
 * @param expiresAt by the shard's clock; 0 for never
 * @param place in the whole batch; -1 unless its version is wanted
 * @param arithmetic null unless it is of the kind {@code CALCULATE}
 */
public record PreparedWrite(
    Kind kind,
    Slice key,
    Slice value,
    long valueBytes,
    long expiresAt,
    int place,
    @Nullable Arithmetic arithmetic) {

  private static final int NO_PLACE = -1;

  /** The kinds of writes. */
  public enum Kind {
    PUT,
    DELETE,
    DELETE_RANGE,
    /** Puts the value that the key has. The key is locked, so the commit can read it. */
    TOUCH,
    /** Changes the number that the key has at the commit. Others may change it until then. */
    CALCULATE
  }

  public static PreparedWrite of(WriteBatch.Mutation mutation) {
    return mutation.match(
        put -> of(Kind.PUT, put.key(), put.value(), put.expiresAt()),
        delete -> of(Kind.DELETE, delete.key(), Slice.EMPTY, 0),
        range -> of(Kind.DELETE_RANGE, range.start(), range.end(), 0));
  }

  private static PreparedWrite of(Kind kind, Slice key, Slice value, long expiresAt) {
    return new PreparedWrite(kind, key, value, value.length(), expiresAt, NO_PLACE, null);
  }

  /**
   * A change that commutes.
   *
   * @param expiresAt of the key at the prepare; 0 also when it was absent
   */
  public static PreparedWrite calculating(Slice key, Arithmetic arithmetic, long expiresAt) {
    return new PreparedWrite(Kind.CALCULATE, key, Slice.EMPTY, 0, expiresAt, NO_PLACE, arithmetic);
  }

  /**
   * The number that it changes. Changes that commute keep the key's TTL, so a value with another
   * one had expired before the prepare. One that has expired since still counts.
   */
  public OptionalLong numberIn(@Nullable VersionedValue stored) {
    return ArithmeticCodec.number(
        stored != null && stored.expiresAt() == expiresAt ? stored : null);
  }

  /** The value that a write of the kind {@code CALCULATE} leaves. */
  Slice calculated(@Nullable VersionedValue stored) {
    return Slice.utf8(Long.toString(Objects.requireNonNull(arithmetic).apply(numberIn(stored))));
  }

  /** This write with its place in the whole batch. */
  public PreparedWrite at(int inBatch) {
    return new PreparedWrite(kind, key, value, valueBytes, expiresAt, inBatch, arithmetic);
  }

  /** Null unless it deletes a range. */
  @Nullable KeyInterval range() {
    return kind == Kind.DELETE_RANGE ? new KeyInterval(key, value) : null;
  }

  /** What a shard from start to before end keeps of it, if anything. */
  @Nullable PreparedWrite within(Slice start, @Nullable Slice end) {
    KeyInterval range = range();
    if (range == null) {
      return key.compareTo(start) >= 0 && (end == null || key.compareTo(end) < 0) ? this : null;
    }
    KeyInterval piece = range.within(start, end);
    return piece == null ? null : of(kind, piece.start().copy(), piece.end().copy(), 0);
  }

  PreparedWrite asTouch() {
    return new PreparedWrite(Kind.TOUCH, key, Slice.EMPTY, valueBytes, expiresAt, place, null);
  }

  PreparedWrite copy() {
    Slice own = value.isEmpty() ? Slice.EMPTY : value.copy();
    return new PreparedWrite(kind, key.copy(), own, valueBytes, expiresAt, place, arithmetic);
  }

  PreparedWrite shifted(long millis) {
    return expiresAt == 0
        ? this
        : new PreparedWrite(kind, key, value, valueBytes, expiresAt + millis, place, arithmetic);
  }

  void encode(ByteWriter out) {
    if (place != NO_PLACE) {
      out.u8(5).varint(place);
    }
    switch (kind) {
      case PUT -> out.u8(1).bytes(key).bytes(value).varint(expiresAt);
      case DELETE -> out.u8(2).bytes(key);
      case TOUCH -> out.u8(3).bytes(key).varint(valueBytes).varint(expiresAt);
      case DELETE_RANGE -> out.u8(4).bytes(key).bytes(value);
      case CALCULATE ->
          ArithmeticCodec.write(Objects.requireNonNull(arithmetic), out.u8(6).bytes(key))
              .varint(expiresAt);
    }
  }

  static PreparedWrite decode(ByteReader in) {
    int kind = in.u8();
    if (kind != 5) {
      return decode(kind, in);
    }
    int place = StepCodec.readIndex(in);
    return decode(in.u8(), in).at(place);
  }

  private static PreparedWrite decode(int kind, ByteReader in) {
    return switch (kind) {
      case 1 -> of(new WriteBatch.Put(in.bytes(), in.bytes(), in.varint()));
      case 2 -> of(new WriteBatch.Delete(in.bytes()));
      case 3 ->
          new PreparedWrite(
              Kind.TOUCH, in.bytes(), Slice.EMPTY, in.varint(), in.varint(), NO_PLACE, null);
      case 4 -> of(new WriteBatch.DeleteRange(in.bytes(), in.bytes()));
      case 6 -> calculating(in.bytes(), ArithmeticCodec.read(in), in.varint());
      default -> throw in.corrupt("unknown kind of write " + kind);
    };
  }
}
