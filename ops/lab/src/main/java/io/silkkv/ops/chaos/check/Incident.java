package io.silkkv.ops.chaos.check;

/**
 * A finding that belongs to a moment and not to what clients did.
 *
 * @param at by the clock of the run, in nanoseconds; {@link #AT_THE_END} when nobody can say which
 *     fault it followed
 * @param finding what did not hold
 */
public record Incident(long at, Finding finding) {
  /** Later than all faults. */
  public static final long AT_THE_END = Long.MAX_VALUE;

  /** Something that showed when all was over. */
  public static Incident atTheEnd(Finding finding) {
    return new Incident(AT_THE_END, finding);
  }
}
