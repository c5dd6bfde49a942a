package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.options.RaftSettings;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The length of this node's read leases. A lease rests on the election timeouts of the voters,
 * which may be shorter than the leader's. So each voter announces its own in the headers of its
 * replies, and the shortest counts. A voter that announces none is taken to have this node's.
 *
 * <p>The length never grows, because that would revive a lease that has ended. Thread-safe.
 */
final class LeaseLength {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseLength.class);

  private static final Metadata.Key<String> PROMISE_MILLIS =
      Metadata.Key.of("silkkv-promise-millis", Metadata.ASCII_STRING_MARSHALLER);

  private final double ratio;
  private final AtomicLong nanos;

  LeaseLength(RaftSettings settings) {
    this.ratio = settings.leaseRatio();
    this.nanos = new AtomicLong(settings.lease().toNanos());
  }

  static void announce(Duration promise, Metadata headers) {
    headers.put(PROMISE_MILLIS, Long.toString(promise.toMillis()));
  }

  /** Must see the headers of a stream before any of its acknowledgements is counted. */
  void limitBy(Metadata headers) {
    String millis = headers.get(PROMISE_MILLIS);
    if (millis == null) {
      return;
    }
    long safe = (long) (TimeUnit.MILLISECONDS.toNanos(Long.parseLong(millis)) * ratio);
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
