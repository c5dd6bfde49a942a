package io.silkkv.raftsm.propose;

/**
 * Whether the next entry waits a moment for the callers that the last one answered. Under steady
 * load callers come back with their next command at once; without the wait they find the next entry
 * gone and wait for it as a second group, so that two half-full entries take turns, each at the
 * full price of an entry. The wait ends when most of them are back, and after a bound. Many callers
 * take longer to return than few, so the bound grows with their number.
 *
 * <p>Callers that do not come back (an open loop, a burst that is over) make waiting useless: after
 * a wait in vain the next entries leave at once, more of them each time. A caller that is alone
 * never waits.
 *
 * <p>Not thread-safe: the batcher's lock guards it.
 */
final class ReturnWait {
  /** One caller in so many may be missing: nobody waits for stragglers. */
  private static final int STRAGGLERS = 8;

  /** So many callers are given the longest wait. */
  private static final int MANY = 32;

  /** Fewer callers than this are given as long as this many. */
  private static final int FEW = 8;

  private static final int FIRST_PAUSE = 8;
  private static final int LONGEST_PAUSE = 512;

  private boolean waiting;
  private int enough;

  /** Entries that leave at once after the next wait in vain. */
  private int nextPause = FIRST_PAUSE;

  /** Entries that still leave at once. */
  private int pause;

  /** How long to wait for so many callers. */
  static int micros(int longestMicros, int answered) {
    return Math.max(1, longestMicros * Math.max(FEW, Math.min(MANY, answered)) / MANY);
  }

  /**
   * An entry has ended and none is in flight.
   *
   * @param answered commands that it held
   * @param queued commands that wait already
   * @return whether a wait begins
   */
  boolean begin(int answered, int queued) {
    waiting = false;
    if (pauses()) {
      return false;
    }

    enough = queued + answered - answered / STRAGGLERS;
    waiting = enough >= 2 && enough > queued;
    return waiting;
  }

  /**
   * A command has come that no caller waits for, and that is not worth an entry.
   *
   * @return whether a wait for any other begins
   */
  boolean beginForAny() {
    if (waiting || pauses()) {
      return false;
    }
    enough = 1;
    waiting = true;
    return true;
  }

  private boolean pauses() {
    boolean pauses = pause > 0;
    pause = Math.max(0, pause - 1);
    return pauses;
  }

  boolean isWaiting() {
    return waiting;
  }

  /** Whether an entry with these commands must not leave yet. Ends the wait when it may. */
  boolean holds(int queued) {
    if (waiting && queued >= enough) {
      waiting = false;
      nextPause = FIRST_PAUSE;
    }
    return waiting;
  }

  /** An entry leaves for another reason, e.g. because it is full. */
  void end() {
    waiting = false;
  }

  /** The time of the wait is over. */
  void expire() {
    if (waiting) {
      waiting = false;
      pause = nextPause;
      nextPause = Math.min(LONGEST_PAUSE, 2 * nextPause);
    }
  }
}
