package io.silkkv.raftsm.ratis.transport;

import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Finds peers that are asked and answer in no group. Ratis' connections have no keepalive: one to a
 * machine that vanished lasts until TCP gives up, some 15 minutes, even when the peer is back under
 * another IP address. Thread-safe, without locks.
 */
final class SilentPeers {
  /** Twice the timeout of a request. */
  static final Duration LIMIT = Duration.ofSeconds(10);

  /** When each peer was first asked after its last answer, by the nano clock. */
  private final ConcurrentMap<RaftPeerId, Long> askedAt = new ConcurrentHashMap<>();

  void asked(RaftPeerId peer, long now) {
    askedAt.putIfAbsent(peer, now);
  }

  void answered(RaftPeerId peer) {
    askedAt.remove(peer);
  }

  /**
   * Hands over each peer that is silent for too long. Its time starts again with the next request.
   */
  void drain(long now, Consumer<RaftPeerId> silent) {
    askedAt.forEach(
        (peer, since) -> {
          if (now - since >= LIMIT.toNanos() && askedAt.remove(peer, since)) {
            silent.accept(peer);
          }
        });
  }
}
