package io.silkkv.testkit.internal.network;

/**
 * What happens to bytes on the way from one place to another.
 *
 * @param cut nothing arrives
 * @param delayNanos everything is so late
 * @param jitterNanos at random, at most so much later
 * @param loss share of chunks that are lost once and come after a retransmission
 * @param bytesPerSecond that each connection carries; 0 for no bound
 * @param maxBytes a larger chunk does not arrive, nor does anything behind it
 * @param chunkBytes the most bytes that travel together
 */
record LinkState(
    boolean cut,
    long delayNanos,
    long jitterNanos,
    double loss,
    long bytesPerSecond,
    int maxBytes,
    int chunkBytes) {
  /** A healthy network. */
  static final LinkState FREE = new LinkState(false, 0, 0, 0, 0, Pipe.CHUNK, Pipe.CHUNK);

  /** Nothing arrives. */
  static final LinkState CUT = FREE.withCut();

  private static final int CHUNKS_A_SECOND = 20;
  private static final int MIN_CHUNK = 64;

  LinkState withCut() {
    return new LinkState(true, delayNanos, jitterNanos, loss, bytesPerSecond, maxBytes, chunkBytes);
  }

  LinkState withDelay(long nanos) {
    return new LinkState(cut, nanos, jitterNanos, loss, bytesPerSecond, maxBytes, chunkBytes);
  }

  /** With small chunks, because a long silence between large ones looks like a dead connection. */
  LinkState withRate(long rate) {
    int chunk = (int) Math.max(MIN_CHUNK, Math.min(Pipe.CHUNK, rate / CHUNKS_A_SECOND));
    return new LinkState(cut, delayNanos, jitterNanos, loss, rate, maxBytes, chunk);
  }

  /** Whether a chunk of this size has to wait until the link is healed. */
  boolean holds(int bytes) {
    return cut || bytes > maxBytes;
  }

  /** How long a connection is busy with so many bytes. */
  long nanosFor(int bytes) {
    return bytesPerSecond == 0 ? 0 : bytes * 1_000_000_000L / bytesPerSecond;
  }
}
