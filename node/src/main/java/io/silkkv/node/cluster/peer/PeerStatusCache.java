package io.silkkv.node.cluster.peer;

import io.silkkv.router.NodeInfo;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * A cache of the other nodes' statuses. {@link #status} always asks, as a safety decision must. The
 * transfers of several groups use {@link #recent}, and so share their requests. Thread-safe.
 */
public final class PeerStatusCache implements Peers {

  static final Duration RECENT = Duration.ofMillis(400);

  private final Peers peers;
  private final LongSupplier nanoTime;

  /** The last request to each node that was asked lately. */
  private final Map<NodeInfo, Question> questions = new ConcurrentHashMap<>();

  private record Question(long at, CompletableFuture<Optional<NodeStatus>> answer) {}

  public PeerStatusCache(Peers peers, LongSupplier nanoTime) {
    this.peers = peers;
    this.nanoTime = nanoTime;
  }

  @Override
  public CompletableFuture<Optional<NodeStatus>> status(NodeInfo node) {
    questions.values().removeIf(question -> !isRecent(question));
    Question question = new Question(nanoTime.getAsLong(), peers.status(node));
    questions.put(node, question);
    return question.answer();
  }

  /** As {@link #status}, but the node may have been asked a moment before this call. */
  public CompletableFuture<Optional<NodeStatus>> recent(NodeInfo node) {
    Question last = questions.get(node);
    return last != null && isRecent(last) ? last.answer() : status(node);
  }

  private boolean isRecent(Question question) {
    return nanoTime.getAsLong() - question.at() < RECENT.toNanos();
  }

  @Override
  public CompletableFuture<Boolean> transferLeadership(
      NodeInfo from, long shardId, String toNodeId) {
    return peers.transferLeadership(from, shardId, toNodeId);
  }

  @Override
  public void hint(NodeInfo node) {
    peers.hint(node);
  }

  @Override
  public CompletableFuture<Boolean> join(NodeInfo asked, NodeInfo joining) {
    return peers.join(asked, joining);
  }
}
