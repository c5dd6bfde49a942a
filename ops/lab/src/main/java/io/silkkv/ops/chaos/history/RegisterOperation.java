package io.silkkv.ops.chaos.history;

import java.util.Locale;

/**
 * One operation on one register, as the client saw it. A register's state is a number: 0 when the
 * key is absent, else the number of the write whose value it holds; every write of a history has a
 * number of its own.
 *
 * <p>All kinds of operations are one shape: a guard that the state must satisfy, then perhaps a new
 * state. What never happened (a refused write, a failed read) has no effect and is not recorded.
 *
 * @param worker who asked, for people
 * @param called nanoseconds of the recorder's clock, just before the call
 * @param ended nanoseconds just after the answer; {@link #OPEN} when the outcome is unknown: the
 *     operation may take effect at any time after it was called, or never
 * @param guard how {@code expected} is meant
 * @param expected a state
 * @param next the state afterwards, or {@link #SAME}
 */
public record RegisterOperation(
    int worker, long called, long ended, Guard guard, int expected, int next) {
  /** The end of an operation whose outcome is unknown. */
  public static final long OPEN = Long.MAX_VALUE;

  /** The state does not change. */
  public static final int SAME = -1;

  /** The state of an absent key. */
  public static final int ABSENT = 0;

  /** What must hold when an operation takes effect. */
  public enum Guard {
    /** Anything. */
    ANY,
    /** The state is the expected one. */
    IS,
    /** The state is not the expected one. */
    IS_NOT
  }

  /** A read that found a state. */
  public static RegisterOperation read(int worker, long called, long ended, int found) {
    return new RegisterOperation(worker, called, ended, Guard.IS, found, SAME);
  }

  /** A put without a condition; {@link #ABSENT} for a delete. */
  public static RegisterOperation write(int worker, long called, long ended, int next) {
    return new RegisterOperation(worker, called, ended, Guard.ANY, ABSENT, next);
  }

  /** A conditional write whose condition held, or perhaps held when it is open. */
  public static RegisterOperation compareAndSet(
      int worker, long called, long ended, int expected, int next) {
    return new RegisterOperation(worker, called, ended, Guard.IS, expected, next);
  }

  /** A conditional write whose condition did not hold. */
  public static RegisterOperation refused(int worker, long called, long ended, int expected) {
    return new RegisterOperation(worker, called, ended, Guard.IS_NOT, expected, SAME);
  }

  /** Whether the outcome is unknown. */
  public boolean isOpen() {
    return ended == OPEN;
  }

  /** A copy with another end. */
  public RegisterOperation until(long end) {
    return new RegisterOperation(worker, called, end, guard, expected, next);
  }

  /** Whether it changes the state. */
  public boolean writes() {
    return next != SAME;
  }

  /** Whether it can take effect in a state. */
  public boolean allows(int state) {
    return switch (guard) {
      case ANY -> true;
      case IS -> state == expected;
      case IS_NOT -> state != expected;
    };
  }

  /** The state after it took effect. */
  public int after(int state) {
    return writes() ? next : state;
  }

  /** For people: times in milliseconds since an origin. */
  public String describe(long origin) {
    String what =
        switch (guard) {
          case ANY -> next == ABSENT ? "delete" : "put " + next;
          case IS ->
              writes() ? "if " + name(expected) + " then " + name(next) : "read " + name(expected);
          case IS_NOT -> "condition " + name(expected) + " did not hold";
        };
    return String.format(
        Locale.ROOT,
        "worker %d  %.3f - %s ms  %s",
        worker,
        (called - origin) / 1e6,
        isOpen() ? "?" : String.format(Locale.ROOT, "%.3f", (ended - origin) / 1e6),
        what);
  }

  private static String name(int state) {
    return state == ABSENT ? "absent" : String.valueOf(state);
  }
}
