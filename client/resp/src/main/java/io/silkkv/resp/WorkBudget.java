package io.silkkv.resp;

/**
 * The work that one execution of a round may do, in <em>steps</em> of roughly a nanosecond. Whoever
 * is about to do work that grows with a value or an argument spends its steps first. So an
 * execution is stopped before it gets long, and no clock decides that. Not thread-safe.
 */
final class WorkBudget {
  /** The steps to create or look up a word, a field or an element of a reply. */
  static final long ITEM = 64;

  private static final int COPIED_BYTES_PER_STEP = 4;

  /** Ends an execution that needs more steps than it has. Its draft is of no use. */
  static final class Spent extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Spent() {
      super(null, null, false, false);
    }
  }

  private long left;

  WorkBudget(long steps) {
    left = steps;
  }

  void spend(long steps) {
    left -= steps;
    if (left < 0) {
      throw new Spent();
    }
  }

  /** Spends the steps to copy so many bytes. */
  void copy(long bytes) {
    spend(bytes / COPIED_BYTES_PER_STEP);
  }
}
