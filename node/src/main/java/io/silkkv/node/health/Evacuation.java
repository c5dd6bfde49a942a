package io.silkkv.node.health;

import io.silkkv.node.cluster.StatusSource;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.replica.Group;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.HealthStatus;
import io.silkkv.v1.NodeStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives away the leads that this node should not have: all while it is slow, and otherwise those of
 * groups with a replica that it cannot reach. It needs neither the coordinator, which may be this
 * node or out of reach, nor a change of the map. Steps must not overlap.
 */
public final class Evacuation {
  private static final Logger LOG = LoggerFactory.getLogger(Evacuation.class);

  /** Transfers that one step begins: each is an election. */
  private static final int AT_ONCE = 8;

  /** Between two attempts for a group, because a transfer that fails holds up its writes. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Supplier<HealthStatus> verdict;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final StatusSource peers;
  private final BiFunction<Group, String, CompletableFuture<Void>> transfer;
  private final LongSupplier nanoTime;

  /** When the last attempt for each group has ended, by group number. Confined to the steps. */
  private final Map<Long, CompletableFuture<Long>> attempts = new HashMap<>();

  /**
   * @param transfer makes a peer lead a group; must not wait
   */
  public Evacuation(
      Supplier<HealthStatus> verdict,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      StatusSource peers,
      BiFunction<Group, String, CompletableFuture<Void>> transfer,
      LongSupplier nanoTime) {
    this.verdict = verdict;
    this.replicas = replicas;
    this.maps = maps;
    this.peers = peers;
    this.transfer = transfer;
    this.nanoTime = nanoTime;
  }

  /** Whether a node with this verdict may have leads to give away. */
  public static boolean isDue(HealthStatus health) {
    return Verdicts.isUnfit(health) || health.getCutOffFromCount() > 0;
  }

  private static boolean suits(HealthStatus health, List<ReplicaRef> members) {
    return !Verdicts.isUnfit(health)
        && members.stream().map(ReplicaRef::nodeId).noneMatch(health.getCutOffFromList()::contains);
  }

  /** Begins the transfers that are due. May wait for a lock of Raft. */
  public void step() {
    long now = nanoTime.getAsLong();
    attempts.values().removeIf(ended -> now - ended.getNow(now) >= RETRY_NANOS);
    ShardMap map = maps.map();
    int begun = 0;
    for (Group group : replicas.groups()) {
      var planned = map.group(group.number());
      if (begun < AT_ONCE
          && planned != null
          && group.leads()
          && !suits(verdict.get(), planned.replicas())
          && !attempts.containsKey(group.number())) {
        List<String> successors = group.successors();
        if (!successors.isEmpty()) {
          begun++;
          attempts.put(
              group.number(), attempt(group, targets(map, planned.replicas(), successors)));
        }
      }
    }
  }

  private CompletableFuture<Long> attempt(Group group, CompletableFuture<List<String>> targets) {
    return targets
        .thenCompose(
            found ->
                found.isEmpty()
                    ? CompletableFuture.<Void>completedFuture(null)
                    : transfer.apply(group, found.get(0)))
        .handle(
            (done, failure) -> {
              if (failure != null) {
                LOG.info(
                    "cannot give up the lead of group {}: {}", group.number(), failure.toString());
              }
              return nanoTime.getAsLong();
            });
  }

  /** The successors that would lead better than this node, the best first. */
  private CompletableFuture<List<String>> targets(
      ShardMap map, List<ReplicaRef> members, List<String> successors) {
    List<CompletableFuture<Optional<NodeStatus>>> answers =
        members.stream()
            .filter(
                member ->
                    member.role() == ReplicaRef.Role.VOTER && successors.contains(member.peerId()))
            .map(member -> map.node(member.nodeId()))
            .filter(node -> !node.draining())
            .map(peers::status)
            .toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            all -> {
              List<NodeStatus> better =
                  answers.stream()
                      .flatMap(answer -> answer.join().stream())
                      .filter(node -> Successors.isFit(node) && suits(node.getHealth(), members))
                      .toList();
              List<String> peerIds = better.stream().map(NodeStatus::getPeerId).toList();
              return Successors.bestFirst(
                  successors.stream().filter(peerIds::contains).toList(), better);
            });
  }
}
