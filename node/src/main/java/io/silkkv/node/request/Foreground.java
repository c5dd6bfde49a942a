package io.silkkv.node.request;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * How busy the clients are that background calls give way to. Nodes that share a group share its
 * log, and each write takes processors and disks on all of them, so the busiest of them counts.
 * Thread-safe.
 */
public final class Foreground {
  /** Fewer calls a second are probes and operators, not a load. */
  private static final double IDLE_RATE = 5;

  /** From this rate on, background calls get their least. */
  private static final double BUSY_RATE = 200;

  /** The time constant of the rate's average. */
  private static final double MEMORY_NANOS = 0.5e9;

  /** For so long after a background call, another is likely. */
  private static final long INTEREST_NANOS = TimeUnit.SECONDS.toNanos(30);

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

  private volatile double rateElsewhere;

  public Foreground(long nowNanos) {
    this.tickNanos = nowNanos;
  }

  /** A client's call has come. */
  public void count(boolean background) {
    (background ? backgroundCalls : calls).increment();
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

  /** Whether background calls came lately, so that the other nodes' rates matter. */
  public boolean isWanted() {
    return wanted;
  }

  /** The highest rate among the nodes that share a group with this one. */
  public void heard(double callsPerSecond) {
    rateElsewhere = callsPerSecond;
  }

  /** How far background calls give way: from 0, not at all, to 1. */
  public double pressure() {
    double rate = Math.max(rateHere, rateElsewhere);
    return rate < IDLE_RATE ? 0 : Math.min(1, rate / BUSY_RATE);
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
