package io.silkkv.node.cluster.placement;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetFiguresRequest;
import io.silkkv.v1.GetFiguresResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks the nodes for their statistics beside the coordinator's rounds, which never wait for them.
 * Used by one round at a time.
 */
public final class StatisticsPolls {
  private static final int POLLS_PER_WINDOW = 30;

  /** The questions also spread the {@link NodeLiveness}, which a long window must not let age. */
  private static final long LONGEST_PERIOD_MILLIS = 2_000;

  /** The border to the network. */
  @FunctionalInterface
  public interface Source {
    /** Always completes; empty when the node does not answer. */
    CompletableFuture<Optional<GetFiguresResponse>> statistics(
        NodeInfo node, GetFiguresRequest what);
  }

  /** A question, and the answer before it, which counts until this one has ended. */
  private record Poll(
      long at,
      CompletableFuture<Optional<GetFiguresResponse>> answer,
      @Nullable GetFiguresResponse before) {
    @Nullable GetFiguresResponse latest() {
      return answer.getNow(Optional.ofNullable(before)).orElse(null);
    }
  }

  private final Source source;

  /** By node id. */
  private final Map<String, Poll> polls = new HashMap<>();

  /** Nodes of the map for which a poll has ended, with an answer or without. */
  private final Set<String> asked = new HashSet<>();

  StatisticsPolls(Source source) {
    this.source = source;
  }

  static long periodNanos(long windowMillis) {
    return TimeUnit.MILLISECONDS.toNanos(
        Math.min(LONGEST_PERIOD_MILLIS, windowMillis / POLLS_PER_WINDOW));
  }

  boolean hasAsked(Set<String> nodeIds) {
    return asked.containsAll(nodeIds);
  }

  /** Asks those of the nodes that are due, and returns what is known now. */
  ClusterStatistics poll(ShardMap map, Set<String> answering, GetFiguresRequest what, long now) {
    // Rounds that come once in a period must not miss every other poll.
    long period = periodNanos(what.getWindowMillis()) / 8 * 7;
    polls.keySet().retainAll(answering);
    asked.removeIf(nodeId -> map.findNode(nodeId) == null);
    Map<String, GetFiguresResponse> known = new HashMap<>();
    for (String nodeId : answering) {
      Poll poll = polls.get(nodeId);
      if (poll != null && poll.answer.isDone()) {
        asked.add(nodeId);
      }
      if (poll == null || (poll.answer.isDone() && now - poll.at >= period)) {
        GetFiguresResponse before = poll == null ? null : poll.latest();
        poll = new Poll(now, source.statistics(map.node(nodeId), what), before);
        polls.put(nodeId, poll);
      }
      GetFiguresResponse latest = poll.latest();
      if (latest != null) {
        known.put(nodeId, latest);
      }
    }
    return new ClusterStatistics(map, known);
  }
}
