package io.silkkv.node.admission;

import io.silkkv.v1.NodeStatus;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * The clients that background work gives way to. Nodes that share a group share its log, and each
 * write takes processors and disks on all of them, so the highest pressure among them counts.
 * Thread-safe.
 */
public final class Foreground {
  /** Fewer calls a second are probes and operators, not a load. */
  private static final double IDLE_RATE = 5;

  /** The time constant of the rate's average. */
  private static final double MEMORY_NANOS = 0.5e9;

  /** For so long after a background call, another is likely. */
  private static final long INTEREST_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final DelayController delays;
  private final LongAdder calls = new LongAdder();
  private final LongAdder backgroundCalls = new LongAdder();

  // Below: confined to the thread that ticks.
  private long tickNanos;
  private long callsSeen;
  private long backgroundCallsSeen;
  private long interestNanos;

  // Below: written by the thread that ticks.
  private volatile double rateHere;
  private volatile boolean wanted;

  private volatile double pressureElsewhere;

  public Foreground(long nowNanos, InstantSource wall) {
    this.delays = new DelayController(wall);
    this.tickNanos = nowNanos;
  }

  /** A client's call has come. */
  public void count(boolean background) {
    (background ? backgroundCalls : calls).increment();
  }

  /** A foreground call has been answered after this long. */
  public void answered(boolean write, long nanos) {
    delays.record(write, nanos);
  }

  /** Brings rate and pressure up to date. For one thread, several times a second. */
  public void tick(long nowNanos) {
    long elapsed = nowNanos - tickNanos;
    if (elapsed <= 0) {
      return;
    }
    long all = calls.sum();
    double latest = (all - callsSeen) * 1e9 / elapsed;
    rateHere = latest + (rateHere - latest) * Math.exp(-elapsed / MEMORY_NANOS);
    if (rateHere >= IDLE_RATE) {
      delays.tick(elapsed);
    }
    long background = backgroundCalls.sum();
    interestNanos =
        background > backgroundCallsSeen ? INTEREST_NANOS : Math.max(0, interestNanos - elapsed);
    wanted = interestNanos > 0;
    tickNanos = nowNanos;
    callsSeen = all;
    backgroundCallsSeen = background;
  }

  /** Foreground calls a second at this node. */
  public double rateHere() {
    return rateHere;
  }

  /** Whether background calls came lately, so that the other nodes' pressure matters. */
  public boolean isWanted() {
    return wanted;
  }

  /** The highest pressure among the nodes that share a group with this one. */
  public void heard(double pressure) {
    pressureElsewhere = pressure;
  }

  /** How far background work gives way to this node's clients: from 0, not at all, to 1. */
  public double pressureHere() {
    return rateHere < IDLE_RATE ? 0 : delays.pressure();
  }

  /** The same for the clients of all nodes that share a group with this one. */
  public double pressure() {
    return Math.max(pressureHere(), pressureElsewhere);
  }

  /** The pressure at another node. An older release measures no delay, and tells only its rate. */
  public static double pressureAt(NodeStatus node) {
    if (node.getForegroundPressure() > 0) {
      return Math.min(1, node.getForegroundPressure());
    }
    return node.getForegroundCallsPerSecond() < IDLE_RATE ? 0 : 1;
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
