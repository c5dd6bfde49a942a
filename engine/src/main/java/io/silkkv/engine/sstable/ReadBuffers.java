package io.silkkv.engine.sstable;

import java.util.concurrent.ArrayBlockingQueue;

/**
 * A pool of arrays that hold compressed blocks between their read and their decompression. It keeps
 * up to {@value #MAX_IDLE}; arrays over {@value #BYTES} bytes are allocated when needed.
 * Thread-safe.
 */
final class ReadBuffers {
  private static final int MAX_IDLE = 16;
  private static final int BYTES = 64 << 10;

  private static final ArrayBlockingQueue<byte[]> IDLE = new ArrayBlockingQueue<>(MAX_IDLE);

  private ReadBuffers() {}

  /** An array of at least that length, with any contents. */
  static byte[] take(int length) {
    if (length > BYTES) {
      return new byte[length];
    }
    byte[] idle = IDLE.poll();
    return idle != null ? idle : new byte[BYTES];
  }

  /** Gives back what {@link #take} gave. */
  static void give(byte[] bytes) {
    if (bytes.length == BYTES) {
      boolean _ = IDLE.offer(bytes);
    }
  }
}
