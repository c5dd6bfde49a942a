package io.silkkv.client;

/**
 * Keeps timeouts from turning a backlog into a collapse. Once a node's queue is longer than the
 * attempt timeout, every attempt is executed but given up, and its retries lengthen the queue. So
 * only a few attempts within a short time may time out at nodes that still answer. After that, new
 * attempts get a longer timeout, until none has needed it for that long. Confined to the I/O
 * thread.
 */
final class TimeoutBudget {
  static final int BURST = 8;

  /** With the defaults, an extended attempt lasts until the call's deadline. */
  static final int EXTENSION = 4;

  private final long extendedNanos;
  private int overruns;

  /** The first overrun that counts; once the budget is spent, the last one. */
  private long sinceNanos;

  TimeoutBudget(long attemptNanos) {
    this.extendedNanos = EXTENSION * attemptNanos;
  }

  /** An attempt has waited for longer than the usual timeout, at a node that answers others. */
  void overrun(long nowNanos) {
    overruns = isRecent(nowNanos) ? Math.min(BURST, overruns + 1) : 1;
    if (overruns == 1 || overruns == BURST) {
      sinceNanos = nowNanos;
    }
  }

  /** By how much the timeout of an attempt that begins now is multiplied. */
  int factor(long nowNanos) {
    return overruns == BURST && isRecent(nowNanos) ? EXTENSION : 1;
  }

  private boolean isRecent(long nowNanos) {
    return nowNanos - sinceNanos < extendedNanos;
  }
}
