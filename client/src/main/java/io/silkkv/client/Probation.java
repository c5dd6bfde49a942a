package io.silkkv.client;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a node that has cost a call its timeout gets calls again. One answered probe is
 * enough at first. A flapping link would then cost a timeout each time, so every relapse asks for
 * more answers in a row. Confined to the I/O thread.
 */
final class Probation {
  static final long RELAPSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int ANSWERS_AFTER_RELAPSE = 8;
  private static final int MAX_ANSWERS = 64;

  private int required;
  private int missing;
  private long lastProbeNanos;

  /** Takes the outcome of a probe, or a timeout; true when the node may get calls again. */
  boolean passes(boolean answered, long nowNanos) {
    if (hasEnded(nowNanos)) {
      required = 0;
      missing = 0;
    }
    lastProbeNanos = nowNanos;
    if (!answered && missing == 0) {
      required =
          required == 0 ? 1 : Math.min(MAX_ANSWERS, Math.max(ANSWERS_AFTER_RELAPSE, 2 * required));
    }
    missing = answered ? Math.max(0, missing - 1) : required;
    return missing == 0;
  }

  boolean hasEnded(long nowNanos) {
    return nowNanos - lastProbeNanos >= RELAPSE_NANOS;
  }
}
