package io.silkkv.client;

import java.util.function.Function;

/** A codec of two functions, with what is known of the order of its stored forms. */
record FunctionCodec<T>(
    Function<? super T, byte[]> encoder, Function<byte[], ? extends T> decoder, Order order)
    implements Codec<T> {

  /** Why a codec's stored forms may be taken to sort as its values do. */
  enum Order {
    /** They may not. */
    UNKNOWN,
    /** They are {@link Key}s, so {@link PartsOrder} can tell. */
    OF_PARTS,
    /** The application has said so. */
    DECLARED
  }

  static Order orderOf(Codec<?> codec) {
    return codec instanceof FunctionCodec<?> known ? known.order : Order.UNKNOWN;
  }

  @Override
  public byte[] encode(T value) {
    return encoder.apply(value);
  }

  @Override
  public T decode(byte[] bytes) {
    return decoder.apply(bytes);
  }
}
