package io.silkkv.ops.network;

/**
 * What happens to bytes on the way from one place to another.
 *
 * @param cut nothing arrives
 * @param delayNanos everything is so late
 * @param jitterNanos by chance, at most so much later
 * @param loss share of chunks that are lost once and come after a retransmission
 * @param bytesPerSecond that each connection carries; 0 for no bound
 * @param mostBytes a larger chunk does not arrive, nor does anything behind it
 */
record LinkState(
    boolean cut,
    long delayNanos,
    long jitterNanos,
    double loss,
    long bytesPerSecond,
    int mostBytes) {
  /** A healthy network. */
  static final LinkState FREE = new LinkState(false, 0, 0, 0, 0, Pipe.CHUNK);

  /** Nothing arrives. */
  static final LinkState CUT = new LinkState(true, 0, 0, 0, 0, Pipe.CHUNK);

  /** Whether a chunk of this size has to wait until the link is healed. */
  boolean holds(int bytes) {
    return cut || bytes > mostBytes;
  }

  /** How long a connection is busy with so many bytes. */
  long nanosFor(int bytes) {
    return bytesPerSecond == 0 ? 0 : bytes * 1_000_000_000L / bytesPerSecond;
  }
}
