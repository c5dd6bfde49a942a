package io.silkkv.router.placement;

import io.silkkv.router.ShardMap;
import java.util.List;

/**
 * The outcome of one round of planning.
 *
 * @param next the map with all steps but {@link Step.TransferLeadership} applied. It may only
 *     replace the map that was planned on, by compare-and-set
 * @param steps the most urgent first
 * @param notes the first {@link #MAX_NOTES}
 * @param alarms what needs a person
 * @param memory for the next round, also when the map could not be written
 */
public record Plan(
    ShardMap next, List<Step> steps, List<Note> notes, List<String> alarms, PlannerState memory) {
  /** Further notes are dropped. */
  public static final int MAX_NOTES = 100;

  /** Copies the lists. */
  public Plan {
    steps = List.copyOf(steps);
    notes = List.copyOf(notes);
    alarms = List.copyOf(alarms);
  }
}
