package io.silkkv.raftsm.history;

import java.time.Duration;

/**
 * How much history a node keeps.
 *
 * @param age of a change, from which on it may go
 * @param bytes of all files together; beyond, the oldest go sooner
 */
public record HistoryOptions(Duration age, long bytes) {
  /** Ten minutes, or 1 GiB. */
  public static final HistoryOptions DEFAULT = new HistoryOptions(Duration.ofMinutes(10), 1L << 30);

  /** Only entire files are deleted, so each is a small part of the limits. */
  long fileBytes() {
    return Math.min(8 << 20, bytes / 16);
  }

  long fileNanos() {
    return age.toNanos() / 4;
  }
}
