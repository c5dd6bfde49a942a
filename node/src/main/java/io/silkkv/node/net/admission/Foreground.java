package io.silkkv.node.net.admission;

import io.silkkv.raftsm.runtime.Rest;
import io.silkkv.v1.NodeStatus;
import java.util.concurrent.atomic.LongAdder;

/**
 * The clients that background work yields to. Nodes that share a group share its log, and each
 * write takes processors and disks on all of them, so the clients of any of them count.
 * Thread-safe.
 */
public final class Foreground {
  /** The fewest calls per second that are a load. Fewer come from probes and operators. */
  private static final double IDLE_RATE = 5;

  /** The time constant of the rate's average. */
  private static final double MEMORY_NANOS = 0.5e9;

  /** What metrics and statuses call the pressure while background calls yield. */
  private static final double PRESSURE = 0.25;

  private final Rest rest;
  private final LongAdder calls = new LongAdder();
  private final LongAdder backgroundCalls = new LongAdder();

  // Below: confined to the thread that ticks.
  private long tickNanos;
  private long callsSeen;

  // Below: written by the thread that ticks.
  private volatile double rateHere;

  private volatile boolean activeElsewhere;

  public Foreground(long nowNanos) {
    this(nowNanos, new Rest());
  }

  /**
   * @param rest each call ends it
   */
  public Foreground(long nowNanos, Rest rest) {
    this.tickNanos = nowNanos;
    this.rest = rest;
  }

  /** A client's call has come. */
  public void count(boolean background) {
    (background ? backgroundCalls : calls).increment();
    rest.end();
  }

  /** Brings the rate up to date. For one thread, several times a second. */
  public void tick(long nowNanos) {
    long elapsed = nowNanos - tickNanos;
    if (elapsed <= 0) {
      return;
    }
    long all = calls.sum();
    double latest = (all - callsSeen) * 1e9 / elapsed;
    rateHere = latest + (rateHere - latest) * Math.exp(-elapsed / MEMORY_NANOS);

    tickNanos = nowNanos;
    callsSeen = all;
  }

  /** Foreground calls a second at this node. */
  public double rateHere() {
    return rateHere;
  }

  /** Sets whether a node that shares a group with this one has a foreground load. */
  public void heard(boolean active) {
    activeElsewhere = active;
  }

  /** Whether this node, or one that shares a group with it, has a foreground load. */
  public boolean isActive() {
    return rateHere >= IDLE_RATE || activeElsewhere;
  }

  /** Whether another node has a foreground load of its own. */
  public static boolean isActiveAt(NodeStatus node) {
    return node.getForegroundCallsPerSecond() >= IDLE_RATE;
  }

  /** A rate of calls that tells other nodes only whether it is a load, and so rarely changes. */
  public int steadyRate() {
    return rateHere >= IDLE_RATE ? (int) IDLE_RATE : 0;
  }

  /** {@link #isActive} as a number for the metrics. */
  public double pressure() {
    return isActive() ? PRESSURE : 0;
  }

  /** The pressure of this node's own clients, for its status. */
  public double pressureHere() {
    return rateHere >= IDLE_RATE ? PRESSURE : 0;
  }

  /** Foreground calls so far. */
  public long calls() {
    return calls.sum();
  }

  /** Background calls so far. */
  public long backgroundCalls() {
    return backgroundCalls.sum();
  }
}
