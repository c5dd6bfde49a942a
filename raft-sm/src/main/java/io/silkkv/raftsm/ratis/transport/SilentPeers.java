package io.silkkv.raftsm.ratis.transport;

import java.time.Duration;
import java.util.OptionalLong;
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

  /**
   * @param endNanos when it has lasted too long
   * @param extended whether a request of the peer has put that off
   */
  private record Silence(long endNanos, boolean extended) {}

  /** Of the peers that were asked after their last answer. */
  private final ConcurrentMap<RaftPeerId, Silence> silences = new ConcurrentHashMap<>();

  /** Confined to the thread that drains. */
  private OptionalLong drainedAt = OptionalLong.empty();

  void asked(RaftPeerId peer, long now) {
    silences.putIfAbsent(peer, new Silence(now + LIMIT.toNanos(), false));
  }

  void answered(RaftPeerId peer) {
    silences.remove(peer);
  }

  /**
   * The peer has sent a request. If it is back from a pause, its answers will follow, so it gets
   * the timeout of a request for them. Only once, because it may be back under another address.
   */
  void heard(RaftPeerId peer, long now) {
    long end = now + LIMIT.toNanos() / 2;
    silences.computeIfPresent(
        peer,
        (same, known) ->
            known.extended || end - known.endNanos <= 0 ? known : new Silence(end, true));
  }

  /**
   * Hands over each peer that is silent for too long. Its time starts again with the next request.
   * For one thread, several times a second.
   */
  void drain(long now, Consumer<RaftPeerId> silent) {
    if (now - drainedAt.orElse(now) > LIMIT.toNanos() / 2) {
      // This process stood still, and the answers may be in its sockets.
      silences.clear();
    }
    drainedAt = OptionalLong.of(now);
    silences.forEach((peer, silence) -> {
      if (now - silence.endNanos >= 0 && silences.remove(peer, silence)) {
        silent.accept(peer);
      }
    });
  }
}
