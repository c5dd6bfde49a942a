package io.silkkv.ops.bench.availability;

import java.util.List;

/**
 * What to do, and how often; 0 leaves a step out.
 *
 * @param kills of the leader
 * @param transfers of leadership
 * @param restarts rounds in which every node restarts
 * @param returns of a follower that was away for more than the log that is kept
 * @param settings {@code key=value} of all nodes; none is the default settings
 * @param warmUpSeconds load before anything happens
 * @param calmSeconds load between two events, and what a comparison without one lasts
 */
public record AvailabilityPlan(
    int kills,
    int transfers,
    int restarts,
    int returns,
    Load load,
    List<String> settings,
    double warmUpSeconds,
    double calmSeconds) {
  public AvailabilityPlan {
    settings = List.copyOf(settings);
  }

  /**
   * Puts.
   *
   * @param inFlight under way at a time
   * @param keys different ones
   * @param valueBytes length of a value
   */
  public record Load(int inFlight, int keys, int valueBytes) {}
}
