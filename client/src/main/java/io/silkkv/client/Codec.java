package io.silkkv.client;

import io.silkkv.client.FunctionCodec.Order;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * Converts keys or values of a {@link TypedClient}. Must be thread-safe. Scans follow the order of
 * the encoded keys, so only a codec that keeps the order of its keys has {@linkplain
 * TypedClient#range ranges}.
 */
public interface Codec<T> {
  /** Bytes as they are. */
  Codec<byte[]> BYTES = of(bytes -> bytes, bytes -> bytes, Order.DECLARED);

  /** Text as UTF-8, which sorts by code point. */
  Codec<String> UTF8 =
      of(
          text -> text.getBytes(StandardCharsets.UTF_8),
          bytes -> new String(bytes, StandardCharsets.UTF_8),
          Order.DECLARED);

  /**
   * Decimal text, as {@link KvClient#increment(byte[], long)} stores counters. It sorts 10 before
   * 9, so for keys take {@link #ORDERED_LONG}.
   */
  Codec<Long> LONG = UTF8.map(Object::toString, Long::valueOf);

  /** Keys that sort by their parts. {@link #map} turns it into the codec of a record. */
  Codec<Key> KEY = of(Key::bytes, Key::parse, Order.OF_PARTS);

  /** Numbers that sort as numbers: the {@link Key} of one integer. */
  Codec<Long> ORDERED_LONG =
      KEY.map(
          Key::of,
          key -> {
            if (key.parts().size() > 1) {
              throw new IllegalArgumentException(
                  "the key has more parts than one number: read it with Codec.KEY");
            }
            return key.number(0);
          });

  /** The stored form of a value. */
  byte[] encode(T value);

  /** The value of a stored form. What this throws reaches the caller of the read. */
  T decode(byte[] bytes);

  /** A codec of two functions. */
  static <T> Codec<T> of(Function<? super T, byte[]> encode, Function<byte[], ? extends T> decode) {
    return of(encode, decode, Order.UNKNOWN);
  }

  private static <T> Codec<T> of(
      Function<? super T, byte[]> encode, Function<byte[], ? extends T> decode, Order order) {
    return new FunctionCodec<>(encode, decode, order);
  }

  /**
   * A codec for another type, by way of this one. The functions may change the order, so the result
   * is not {@link #ordered}, even if this codec is. One that is built on {@link #KEY} still has the
   * ranges that {@link TypedClient#range} describes.
   */
  default <U> Codec<U> map(
      Function<? super U, ? extends T> to, Function<? super T, ? extends U> from) {
    return of(
        value -> encode(to.apply(value)),
        bytes -> from.apply(decode(bytes)),
        FunctionCodec.orderOf(this) == Order.OF_PARTS ? Order.OF_PARTS : Order.UNKNOWN);
  }

  /**
   * This codec with your promise that its stored forms, compared as unsigned bytes, sort as its
   * values do. That allows {@linkplain TypedClient#range ranges}. It changes no stored form, so it
   * does not make decimal text sort as numbers.
   */
  default Codec<T> ordered() {
    return of(this::encode, this::decode, Order.DECLARED);
  }
}
