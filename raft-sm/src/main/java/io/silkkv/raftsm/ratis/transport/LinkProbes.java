package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.net.Connection;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Payload;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long a peer needs to receive a number of bytes from this node. A probe has a
 * connection of its own, because a link that loses large packets blocks that connection for good.
 * Groups share a probe, so each peer gets one at a time. Thread-safe.
 */
final class LinkProbes {
  private static final Logger LOG = LoggerFactory.getLogger(LinkProbes.class);

  /** Several jumbo frames, and too many ordinary ones to pass a lossy link by luck. */
  private static final int MIN_BYTES = 64 << 10;

  private static final int MAX_BYTES = 16 << 20;

  /** Messages double up to this size, so a probe that is given up leaves little on a slow link. */
  private static final int MAX_MESSAGE_BYTES = 1 << 20;

  private record Probe(long bytes, CompletableFuture<Optional<Duration>> took) {}

  private final RaftTransport transport;
  private final ConcurrentMap<RaftPeerId, Probe> running = new ConcurrentHashMap<>();

  LinkProbes(RaftTransport transport) {
    this.transport = transport;
  }

  /** Blocks. Empty if the probe fails or exceeds its limit. */
  Optional<Duration> measure(RaftPeerId peer, long bytes, Duration limit) {
    Probe own =
        new Probe(Math.max(MIN_BYTES, Math.min(MAX_BYTES, bytes)), new CompletableFuture<>());
    Probe probe = running.computeIfAbsent(peer, _ -> own);
    if (probe.equals(own)) {
      try {
        own.took.complete(Optional.of(send(peer, own.bytes, limit)));
      } catch (IOException failure) {
        LOG.debug("{} bytes did not reach {} within {}", own.bytes, peer, limit, failure);
      } finally {
        running.remove(peer);
        own.took.complete(Optional.empty());
      }
    }
    long wanted = Math.max(bytes, probe.bytes);
    return probe.took.join().map(took -> took.multipliedBy(wanted).dividedBy(probe.bytes));
  }

  private Duration send(RaftPeerId peer, long bytes, Duration limit) throws IOException {
    long began = transport.nanoTime().getAsLong();
    Connection connection = transport.network().peer(peer.toString()).separate();
    try {
      for (long sent = 0; sent < bytes; ) {
        long size = Math.min(bytes - sent, Math.min(MAX_MESSAGE_BYTES, MIN_BYTES + sent));
        Duration left = limit.minusNanos(transport.nanoTime().getAsLong() - began);
        var _ = connection.call(Method.CARRY, new Payload.Bytes(new byte[(int) size]), left);
        sent += size;
      }
      return Duration.ofNanos(transport.nanoTime().getAsLong() - began);
    } finally {
      connection.close();
    }
  }
}
