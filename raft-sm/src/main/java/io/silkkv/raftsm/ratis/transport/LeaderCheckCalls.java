package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.LeaderCheck;
import io.silkkv.raftsm.ratis.net.Connection;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Network;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Peer;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends the {@link LeaderCheck} to peers. It has a connection of its own to each, where no entry is
 * in its way. Thread-safe.
 */
final class LeaderCheckCalls implements LeaderCheck.Transport {
  /** Reads wait for no connection for longer: the next question gets a new one. */
  static final int STUCK_TICKS = 30;

  private final Network network;

  /** The last question to each peer. */
  private final Map<String, Asked> asked = new ConcurrentHashMap<>();

  private record Asked(Connection connection, CompletableFuture<?> answer, AtomicInteger ticks) {}

  LeaderCheckCalls(Network network) {
    this.network = network;
  }

  @Override
  public CompletableFuture<BitSet> ask(String peerId, List<LeaderCheck.Question> questions) {
    Peer peer = network.peer(peerId);
    if (!peer.isReached()) {
      return CompletableFuture.completedFuture(new BitSet(0));
    }
    Connection connection = peer.leaderChecks(network.loopOfLeaderChecks());
    var request = new Payload.Bytes(LeaderCheckCodec.message(peerId, questions));
    CompletableFuture<byte[]> answer = connection.call(Method.LEADER_CHECK, request);
    asked.put(peerId, new Asked(connection, answer, new AtomicInteger()));
    return answer.handle((bits, failure) -> failure == null ? BitSet.valueOf(bits) : new BitSet(0));
  }

  /** Call it every 100 ms or so. */
  void tick() {
    for (Asked last : asked.values()) {
      if (!last.answer.isDone() && last.ticks.incrementAndGet() == STUCK_TICKS) {
        last.connection.close();
      }
    }
  }
}
