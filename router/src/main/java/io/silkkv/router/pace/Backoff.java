package io.silkkv.router.pace;

import java.time.Duration;

/** Exponential backoff: pauses between attempts, which double from the first to the longest. */
public record Backoff(Duration first, Duration longest) {
  private static final int MAX_DOUBLINGS = 30;

  /** The pause after so many failures in a row, from 1. */
  public Duration after(int failures) {
    Duration doubled = first.multipliedBy(1L << Math.min(failures - 1, MAX_DOUBLINGS));
    return doubled.compareTo(longest) < 0 ? doubled : longest;
  }
}
