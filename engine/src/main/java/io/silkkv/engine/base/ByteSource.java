package io.silkkv.engine.base;

import java.nio.ByteBuffer;

/** Bytes that are read once from their beginning, and need not all be in memory at a time. */
public interface ByteSource {
  /** How many bytes have not been read. */
  int remaining();

  /**
   * A buffer at the next unread byte, valid until the next call. What is read from it counts as
   * read.
   *
   * @param min bytes that it must hold, unless fewer remain
   */
  ByteBuffer next(int min);

  /** The remaining bytes of a buffer. */
  static ByteSource of(ByteBuffer bytes) {
    return new ByteSource() {
      @Override
      public int remaining() {
        return bytes.remaining();
      }

      @Override
      public ByteBuffer next(int min) {
        return bytes;
      }
    };
  }
}
