package io.silkkv.ops.chaos.nemesis;

import java.util.List;

/**
 * What one nemesis did once.
 *
 * @param nemesis its name
 * @param from nanoseconds of the clock
 * @param to nanoseconds of the clock, when everything was taken back
 * @param text what happened to whom
 * @param completed operations on shards that it asked for and saw to their end
 */
public record Strike(String nemesis, long from, long to, String text, List<Completed> completed) {
  /**
   * One operation.
   *
   * @param kind split, merge, handover or move
   * @param killed whether the strike killed nodes at one of its steps
   */
  public record Completed(String kind, boolean killed) {}

  public Strike {
    completed = List.copyOf(completed);
  }
}
