package io.silkkv.node.cluster.leader;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.LeaderRank;
import io.silkkv.v1.HealthStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leaderships that this node should not have: all while it is slow, and otherwise
 * those of groups with a replica that it cannot reach. It needs neither the coordinator, which may
 * be this node or out of reach, nor a change of the map. Steps must not overlap.
 */
public final class LeaderEviction {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderEviction.class);

  /** Transfers that one step begins: each is an election. */
  private static final int AT_ONCE = 8;

  /** Between two attempts for a group, because a transfer that fails holds up its writes. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Supplier<HealthStatus> verdict;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final LeaderTransfer successors;
  private final LongSupplier nanoTime;

  /** When the last attempt for each group has ended, by group number. Confined to the steps. */
  private final Map<Long, CompletableFuture<Long>> attempts = new HashMap<>();

  public LeaderEviction(
      Supplier<HealthStatus> verdict,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      LeaderTransfer successors,
      LongSupplier nanoTime) {
    this.verdict = verdict;
    this.replicas = replicas;
    this.maps = maps;
    this.successors = successors;
    this.nanoTime = nanoTime;
  }

  /** Whether a node with this verdict may have leaderships to transfer. */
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
    for (LocalGroup group : replicas.groups()) {
      var planned = map.group(group.number());
      if (begun < AT_ONCE
          && planned != null
          && group.leads()
          && !suits(verdict.get(), planned.replicas())
          && !attempts.containsKey(group.number())) {
        begun++;
        attempts.put(group.number(), attempt(group, planned.replicas()));
      }
    }
  }

  private CompletableFuture<Long> attempt(LocalGroup group, List<ReplicaRef> members) {
    return successors
        .handOver(
            group, (node, rank) -> rank != LeaderRank.UNFIT && suits(node.getHealth(), members))
        .handle((done, failure) -> {
          if (failure != null) {
            LOG.info(
                "cannot transfer the leadership of group {}: {}",
                group.number(),
                failure.toString());
          }
          return nanoTime.getAsLong();
        });
  }
}
