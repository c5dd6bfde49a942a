package io.silkkv.client;

import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * Converts keys or values of a {@link TypedClient}. Must be thread-safe. Scans follow the order of
 * the encoded keys.
 */
public interface Codec<T> {
  /** Bytes as they are. */
  Codec<byte[]> BYTES = of(bytes -> bytes, bytes -> bytes);

  /** Text as UTF-8. */
  Codec<String> UTF8 =
      of(
          text -> text.getBytes(StandardCharsets.UTF_8),
          bytes -> new String(bytes, StandardCharsets.UTF_8));

  /**
   * Decimal text, as {@link KvClient#increment(byte[], long)} stores counters. It sorts 10 before
   * 9, so for keys take {@link #ORDERED_LONG}.
   */
  Codec<Long> LONG = UTF8.map(Object::toString, Long::valueOf);

  /** Keys that sort by their parts. {@link #map} turns it into the codec of a record. */
  Codec<Key> KEY = of(Key::bytes, Key::parse);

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
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        return encode.apply(value);
      }

      @Override
      public T decode(byte[] bytes) {
        return decode.apply(bytes);
      }
    };
  }

  /** A codec for another type, by way of this one. */
  default <U> Codec<U> map(
      Function<? super U, ? extends T> to, Function<? super T, ? extends U> from) {
    return of(value -> encode(to.apply(value)), bytes -> from.apply(decode(bytes)));
  }
}
