package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.options.RaftSettings;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The length of this node's read leases. A lease rests on the election timeouts of the voters,
 * which may be shorter than the leader's. So each voter announces its own in its greeting, and the
 * shortest counts. A voter that announces none is taken to have this node's.
 *
 * <p>The length never grows, because that would revive a lease that has ended. Thread-safe.
 */
final class LeaseLength {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseLength.class);

  private final double ratio;
  private final AtomicLong nanos;

  LeaseLength(RaftSettings settings) {
    this.ratio = settings.leaseRatio();
    this.nanos = new AtomicLong(settings.lease().toNanos());
  }

  /** Must see a voter's promise before any of its acknowledgements is counted. */
  void limitBy(long millis) {
    long safe = (long) (TimeUnit.MILLISECONDS.toNanos(millis) * ratio);
    if (nanos.getAndAccumulate(safe, Math::min) > safe) {
      LOG.warn(
          "another node has an election timeout of only {} ms, which shortens this node's read"
              + " leases: set raft.election-timeout-min-millis to the same value on all nodes",
          millis);
    }
  }

  long nanos() {
    return nanos.get();
  }
}
