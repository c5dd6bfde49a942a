package io.silkkv.raftsm.pulse;

/** What the {@link Pulse} says of a peer. It may be wrong, so it must decide nothing but timing. */
public enum Liveness {
  /** It is not asked, or has not had the time for its first answer. */
  UNKNOWN,
  ALIVE,
  /** Its answer is overdue, or its stream has just ended. A call is better held than sent to it. */
  LATE,
  /** It refuses connections, or has been silent for longer than its limit. */
  SUSPECT
}
