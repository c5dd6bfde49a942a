package io.silkkv.node.cluster.leader;

import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.StatusSource;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.LeaderRank;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Transfers the leadership of a group: it orders the candidates by {@link LeaderRank}, and lets the
 * group {@linkplain LocalGroup#handOver try them in turn}. Thread-safe; never waits.
 */
public record LeaderTransfer(ShardMapHolder maps, StatusSource peers, ControlLoop loop) {

  /**
   * How often to look for a candidate that answers: a new leader may not have heard from it yet.
   */
  private static final int POLLS = 10;

  private static final Duration POLL_PAUSE = Duration.ofMillis(100);

  /** For a stop: asks each node only once, and waits at most so long for it. */
  public LeaderTransfer forShutdown(Duration limit) {
    Map<NodeInfo, CompletableFuture<Optional<NodeStatus>>> asked = new ConcurrentHashMap<>();
    return new LeaderTransfer(
        maps,
        node ->
            loop.within(limit, asked.computeIfAbsent(node, peers::status).copy())
                .exceptionally(late -> Optional.empty()),
        loop);
  }

  /** To one peer, whatever its rank. False if that does not answer, or has no vote. */
  public CompletableFuture<Boolean> handOver(LocalGroup group, String peerId) {
    return handOver(group, answering(group, peerId::equals, POLLS));
  }

  /** To the best eligible voter that takes the leadership. False if none is eligible. */
  public CompletableFuture<Boolean> handOver(
      LocalGroup group, BiPredicate<NodeStatus, LeaderRank> eligible) {
    return handOver(
        group,
        answering(group, any -> true, POLLS)
            .thenCompose(found -> ranked(group.number(), found, eligible)));
  }

  private static CompletableFuture<Boolean> handOver(
      LocalGroup group, CompletableFuture<List<String>> candidates) {
    return candidates.thenCompose(peerIds ->
        peerIds.isEmpty()
            ? CompletableFuture.completedFuture(false)
            : group.handOver(peerIds).thenApply(done -> true));
  }

  private CompletableFuture<List<String>> answering(
      LocalGroup group, Predicate<String> wanted, int polls) {
    List<String> found = group.successors().stream().filter(wanted).toList();
    return !found.isEmpty() || polls == 0 || !group.leads()
        ? CompletableFuture.completedFuture(found)
        : CompletableFuture.completedFuture(polls - 1)
            .thenComposeAsync(
                left -> answering(group, wanted, left), task -> loop.after(POLL_PAUSE, task));
  }

  /** The eligible peers by rank, the least cold first, and otherwise as given. */
  public CompletableFuture<List<String>> ranked(
      long group, List<String> peerIds, BiPredicate<NodeStatus, LeaderRank> eligible) {
    ShardMap map = maps.map();
    Function<NodeStatus, LeaderRank> rank =
        node -> stays(map, group, node.getPeerId()) ? Verdicts.rank(node) : LeaderRank.UNFIT;
    ToLongFunction<NodeStatus> coldMillis =
        node -> Math.max(0, LeaderRank.COLD_TIME.toMillis() - node.getUptimeMillis());
    var answers = peerIds.stream().map(peerId -> status(map, peerId)).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(all ->
            answers.stream()
                .map(CompletableFuture::join)
                .filter(node -> eligible.test(node, rank.apply(node)))
                .sorted(Comparator.comparing(rank).thenComparingLong(coldMillis))
                .map(NodeStatus::getPeerId)
                .toList());
  }

  private static boolean stays(ShardMap map, long group, String peerId) {
    var planned = map.group(group);
    ReplicaRef replica = planned == null ? null : planned.replicaOf(peerId);
    return replica != null
        && replica.role() != ReplicaRef.Role.LEAVING
        && !map.node(replica.nodeId()).draining();
  }

  /** That of a silent peer has nothing but its id. */
  private CompletableFuture<NodeStatus> status(ShardMap map, String peerId) {
    NodeStatus silent = NodeStatus.newBuilder().setPeerId(peerId).build();
    return map.nodes().stream()
        .filter(node -> node.peerId().equals(peerId))
        .findAny()
        .map(peers::status)
        .orElse(CompletableFuture.completedFuture(Optional.empty()))
        .thenApply(said -> said.filter(node -> node.getPeerId().equals(peerId)).orElse(silent));
  }
}
