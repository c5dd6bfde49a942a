package io.silkkv.node.net.admission;

import io.silkkv.raftsm.queue.Caller;

/**
 * The node's admission policy: one pure function that serves, delays or sheds a call as it arrives.
 * In the queue of a log or a worker, {@link Caller#hasTime} decides instead.
 *
 * <p>Each input has one source:
 *
 * <ul>
 *   <li>{@link Priority} classifies the call.
 *   <li>{@code node.transport} measures its time in the socket.
 *   <li>{@link OverloadDetector} and {@link Foreground} give the node's {@link Load}.
 * </ul>
 *
 * <p>Before its deadline, a call is shed only on evidence of a <i>standing queue</i>: the node has
 * been overloaded for seconds. Socket times are estimates, and without that evidence they decide
 * nothing. So their errors cannot make an idle node refuse a call.
 *
 * <p>Limits on memory and counts are no part of this. Each refuses only the calls that meet it.
 */
public final class Admission {
  /**
   * A call of a flood may spend one part in this many of its timeout in the socket. Then it yields
   * to the newer calls behind it, which still have time for the queues and the log.
   */
  private static final int SOCKET_DIVISOR = 3;

  /**
   * The error of a time in a socket: an idle loop notices an empty socket only at its next timer,
   * after 100 ms and an iteration. Shedding short timeouts within it would keep a node overloaded
   * after its backlog has gone.
   */
  private static final long SOCKET_ERROR_NANOS = 125_000_000;

  /** What a call competes with as it arrives. */
  public enum Load {
    /** Nothing that it must yield to. That holds for every call that has been let in. */
    NONE,
    /** Foreground calls, here or at a node that shares a group with this one. */
    FOREGROUND,
    /** More calls than the node can serve. */
    OVERLOAD,
    /** An overload, while newer calls wait behind it in its own connection. */
    FLOOD
  }

  /** What to do with a call. */
  public enum Decision {
    SERVE,
    /** Hold it until the next round of background calls. */
    DELAY,
    /** See {@link Shed#EXPIRED}. */
    SHED_EXPIRED,
    /** See {@link Shed#WAITING}. */
    SHED_WAITING,
    /** See {@link Shed#BACKGROUND}. */
    SHED_BACKGROUND
  }

  private Admission() {}

  /**
   * Decides about a call.
   *
   * @param timeoutNanos how long its caller waits
   * @param socketNanos an upper bound of its wait before the node read it
   * @param elapsedNanos the time since then
   */
  public static Decision decide(
      Priority priority, Load load, long timeoutNanos, long socketNanos, long elapsedNanos) {
    if (elapsedNanos >= timeoutNanos) {
      return Decision.SHED_EXPIRED;
    }
    if (priority.isUrgent()) {
      return Decision.SERVE;
    }
    if (priority == Priority.BACKGROUND && load != Load.NONE) {
      return load == Load.FOREGROUND ? Decision.DELAY : Decision.SHED_BACKGROUND;
    }

    boolean late =
        socketNanos > SOCKET_ERROR_NANOS
            && switch (load) {
              case FLOOD -> socketNanos > timeoutNanos / SOCKET_DIVISOR;
              case OVERLOAD -> socketNanos > timeoutNanos - Caller.replyNanos(timeoutNanos);
              case NONE, FOREGROUND -> false;
            };
    return late ? Decision.SHED_WAITING : Decision.SERVE;
  }
}
