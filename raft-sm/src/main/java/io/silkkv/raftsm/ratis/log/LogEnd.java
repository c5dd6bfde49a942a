package io.silkkv.raftsm.ratis.log;

/**
 * The last entry that a replica holds, in its log or in its engine.
 *
 * @param term 0 when it is not known
 * @param index -1 when there is no entry
 */
public record LogEnd(long term, long index) {
  /** Before the first entry. */
  public static final LogEnd NONE = new LogEnd(0, -1);

  /** Whether a log that ends here lacks the other entry. A longer log of an older term does. */
  public boolean lacks(LogEnd other) {
    return index < other.index || term < other.term;
  }

  @Override
  public String toString() {
    return index < 0 ? "no entry" : "entry " + index + " of term " + term;
  }
}
