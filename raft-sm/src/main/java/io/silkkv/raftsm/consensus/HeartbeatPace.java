package io.silkkv.raftsm.consensus;

import java.util.concurrent.TimeUnit;

/**
 * Spaces out the heartbeats to a follower that is far behind with its answers. Ratis doubles their
 * rate instead. They pile up at a follower that stands still, and if that is short of CPU, it then
 * answers them hardly faster than they come.
 *
 * <p>Pure: times come with each call, in nanoseconds. Thread-safe.
 */
public final class HeartbeatPace {
  private final FollowerAcks acks;
  private final long electionNanos;
  private final long beganNanos;

  /** Written by the appender's own thread. */
  private volatile long sentNanos;

  /**
   * @param electionMillis the shortest election timeout
   */
  public HeartbeatPace(FollowerAcks acks, long electionMillis, long now) {
    this.acks = acks;
    this.electionNanos = TimeUnit.MILLISECONDS.toNanos(electionMillis);
    this.beganNanos = now;
    this.sentNanos = now;
  }

  public void sent(long now) {
    sentNanos = now;
  }

  /** Until the next heartbeat may leave. Never so long that the follower would miss its leader. */
  public long pauseMillis(long now) {
    long left = sentNanos + electionNanos * 3 / 4 - now;
    return left > 0 && now - acks.newest().orElse(beganNanos) > 2 * electionNanos
        ? TimeUnit.NANOSECONDS.toMillis(left)
        : 0;
  }
}
