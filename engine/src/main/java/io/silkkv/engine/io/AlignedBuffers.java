package io.silkkv.engine.io;

import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Semaphore;

/**
 * Buffers that direct I/O can use: outside of the heap and at whole blocks of memory. They are made
 * when first needed and reused. Thread-safe.
 *
 * <p>Only reads wait for a buffer. Whoever holds one for a read waits for nothing but the device,
 * so that wait ends; a writer keeps its buffer between requests and therefore never waits for one.
 */
final class AlignedBuffers {
  /** Addresses, offsets and lengths of direct I/O are multiples of it. */
  static final int ALIGNMENT = 4 << 10;

  /** The size of a buffer for reads of clients, and with it of their largest request. */
  static final int BUFFER_BYTES = 128 << 10;

  /** The size of a buffer for background work. Cloud volumes count a larger request as several. */
  static final int LARGE_BYTES = 256 << 10;

  private final Semaphore reads;
  private final ArrayBlockingQueue<ByteBuffer> idle;
  private final ArrayBlockingQueue<ByteBuffer> idleLarge;

  /**
   * @param readBytes most bytes in the buffers of reads, and in idle buffers; at least one buffer
   */
  AlignedBuffers(long readBytes) {
    int count = (int) Math.min(1 << 20, readBytes / BUFFER_BYTES);
    reads = new Semaphore(count);
    idle = new ArrayBlockingQueue<>(count);
    idleLarge = new ArrayBlockingQueue<>(Math.max(1, count / 2));
  }

  /** An empty buffer for one read; waits for one if need be. */
  ByteBuffer takeForRead() {
    reads.acquireUninterruptibly();
    boolean done = false;
    try {
      ByteBuffer taken = take(idle, BUFFER_BYTES);
      done = true;
      return taken;
    } finally {
      if (!done) {
        reads.release();
      }
    }
  }

  /** Gives back what {@link #takeForRead} gave. */
  void giveAfterRead(ByteBuffer buffer) {
    var _ = idle.offer(buffer);
    reads.release();
  }

  /** An empty buffer of {@link #LARGE_BYTES}. Only as many are in use as there are jobs. */
  ByteBuffer takeLarge() {
    return take(idleLarge, LARGE_BYTES);
  }

  /** Takes it back; what nobody will need soon is left to the collector. */
  void giveLarge(ByteBuffer buffer) {
    var _ = idleLarge.offer(buffer);
  }

  /**
   * {@code bytes}, rounded up to whole units.
   *
   * @param unit a power of two
   */
  static int roundUp(int bytes, int unit) {
    return (bytes + unit - 1) & -unit;
  }

  private static ByteBuffer take(ArrayBlockingQueue<ByteBuffer> pool, int bytes) {
    ByteBuffer taken = pool.poll();
    return taken != null
        ? taken.clear()
        : ByteBuffer.allocateDirect(bytes + ALIGNMENT - 1).alignedSlice(ALIGNMENT).slice(0, bytes);
  }
}
