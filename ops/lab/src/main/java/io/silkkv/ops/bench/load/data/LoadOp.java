package io.silkkv.ops.bench.load.data;

/**
 * One operation, before its key and value are bytes.
 *
 * @param key index of the key, from 0; {@link KeyFormat} makes bytes of it
 * @param valueBytes length of the value of a put, else 0
 */
public record LoadOp(OpKind kind, long key, int valueBytes) {
  public static LoadOp put(long key, int valueBytes) {
    return new LoadOp(OpKind.PUT, key, valueBytes);
  }

  public static LoadOp get(long key) {
    return new LoadOp(OpKind.GET, key, 0);
  }
}
