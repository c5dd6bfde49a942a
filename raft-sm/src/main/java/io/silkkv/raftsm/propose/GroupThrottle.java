package io.silkkv.raftsm.propose;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * Holds the commands of all shards to the write rate of their group, and passes them to its lanes.
 * While that rate is unlimited, it takes no lock. Thread-safe.
 */
final class GroupThrottle implements AutoCloseable {
  /**
   * Followers measure their rate over a second, so one that is lower than a command in this time is
   * no measurement. A longer pause would also be worse than the failover that it keeps short.
   */
  private static final Duration MAX_DEBT = Duration.ofSeconds(3);

  private final Supplier<WriteRate> rate;
  private final Lanes lanes;
  private final Throttle throttle;

  GroupThrottle(long group, Supplier<WriteRate> rate, Lanes lanes, ProposalThreads threads) {
    this.rate = rate;
    this.lanes = lanes;
    this.throttle =
        new Throttle(
            "group " + group, MAX_DEBT, lanes.small()::serviceNanos, lanes::propose, threads);
  }

  void offer(QueuedCommand command, long now) {
    WriteRate allowed = rate.get();
    if (allowed.isLimited()) {
      throttle.offer(command, allowed);
    } else {
      lanes.propose(command, now);
    }
  }

  /** See {@link Throttle#inForce}. */
  WriteRate inForce() {
    return throttle.inForce();
  }

  @Override
  public void close() {
    throttle.close();
  }
}
