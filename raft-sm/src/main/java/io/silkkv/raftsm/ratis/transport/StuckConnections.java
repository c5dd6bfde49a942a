package io.silkkv.raftsm.ratis.transport;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cure for a connection of entries that is stuck. TCP holds everything behind a lost packet,
 * and after a long fault it retransmits only every two minutes. The pulse has another connection,
 * and sees nothing of that.
 *
 * <p>A new connection would make a slow link begin its large entry again and again. So it is made
 * only if a {@linkplain LinkProbes probe} is much quicker. Thread-safe.
 */
final class StuckConnections {
  private static final Logger LOG = LoggerFactory.getLogger(StuckConnections.class);

  /** A follower is probed after this silence, and a peer again after this pause. */
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int TIMES_QUICKER = 3;

  private final RaftTransport transport;

  /** When the last probe of each peer has ended. */
  private final Map<RaftPeerId, CompletableFuture<Long>> probed = new ConcurrentHashMap<>();

  StuckConnections(RaftTransport transport) {
    this.transport = transport;
  }

  /** Begins the probes that are due. Calls must not overlap. */
  void tick() {
    long now = transport.nanoTime().getAsLong();
    probed.values().removeIf(ended -> now - ended.getNow(now) >= SILENCE_NANOS);
    transport
        .appenders()
        .filter(appender -> appender.entries().silentNanos() >= SILENCE_NANOS)
        .forEach(appender ->
            probed.computeIfAbsent(
                appender.getFollowerId(),
                _ ->
                    CompletableFuture.runAsync(
                            () -> reconnectIfStuck(appender), transport.blocking())
                        .handle((_, _) -> transport.nanoTime().getAsLong())));
  }

  private void reconnectIfStuck(Appender appender) {
    RaftPeerId peer = appender.getFollowerId();
    RaftGroupId group = appender.getServer().getMemberId().getGroupId();
    long silent = appender.entries().silentNanos();
    Duration limit = Duration.ofNanos(Math.min(silent / TIMES_QUICKER, SILENCE_NANOS));
    boolean stuck =
        transport
            .takeoverChecks()
            .deliver(group, peer, TakeoverChecks.ANY_LOG, transport.unansweredBytes(peer), limit)
            .filter(took -> took.toNanos() <= silent / TIMES_QUICKER)
            .isPresent();
    if (stuck && appender.entries().silentNanos() >= silent) {
      LOG.warn(
          "{} has answered no entries for {} s, but a new connection reaches it: reconnecting",
          peer,
          TimeUnit.NANOSECONDS.toSeconds(silent));
      transport.network().peer(peer.toString()).reconnect();
    }
  }
}
