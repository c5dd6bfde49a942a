package io.silkkv.ops.bench.system;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Finds and moves the leaders of SilkKV's groups. For one thread, but {@link #close}. */
public final class SilkLeaders implements AutoCloseable {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(15);

  private final AdminClient admin;
  private final List<String> nodeIds;
  private final List<String> endpoints;

  SilkLeaders(LocalCluster cluster) {
    this.nodeIds = cluster.spec().nodeIds();
    this.endpoints = cluster.spec().endpoints();
    this.admin = new AdminClient(endpoints, CALL_LIMIT, cluster.credentials());
  }

  /** Group after group to the next member: so each leads its share, as a busy cluster's do. */
  void spread() {
    ClusterMap map = admin.map();
    Set<UUID> groups = new HashSet<>();
    for (Shard shard : map.shards().shards()) {
      String wanted = nodeIds.get(groups.size() % nodeIds.size());
      @Nullable String leader = map.leaders().get(shard.shardId());
      if (groups.add(shard.groupId()) && leader != null && !leader.equals(wanted)) {
        admin.moveLeader(shard.shardId(), wanted);
      }
    }
  }

  /** Returns when a member leads the meta shard. */
  public void moveMetaTo(int member) {
    admin.moveLeader(ShardMap.META_SHARD_ID, nodeIds.get(member));
  }

  boolean leadsAllData(int member) {
    List<GroupStatus> groups =
        groups(endpoints.get(member)).stream()
            .filter(group -> group.getNumber() != ShardMap.META_SHARD_ID)
            .toList();
    return !groups.isEmpty() && groups.stream().allMatch(GroupStatus::getLeaderReady);
  }

  /** Moves the leaders of all data groups at the same time. */
  void moveDataTo(int member) throws InterruptedException {
    Set<UUID> groups = new HashSet<>();
    List<Future<?>> moves = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Shard shard : admin.map().shards().shards()) {
        if (groups.add(shard.groupId())) {
          moves.add(threads.submit(() -> admin.moveLeader(shard.shardId(), nodeIds.get(member))));
        }
      }
      for (Future<?> move : moves) {
        move.get();
      }
    } catch (ExecutionException e) {
      throw new OpsException(ExitCode.UNAVAILABLE, "a leader did not move: " + e.getCause(), e);
    }
  }

  /**
   * The sum of the terms of all groups. Each election adds one, even if nobody wins it.
   *
   * @throws OpsException when a node does not answer
   */
  public long terms() {
    Map<Long, Long> terms = new HashMap<>();
    for (String node : endpoints) {
      groups(node).forEach(group -> terms.merge(group.getNumber(), group.getTerm(), Math::max));
    }
    return terms.values().stream().mapToLong(Long::longValue).sum();
  }

  private List<GroupStatus> groups(String node) {
    try {
      return admin.groups(node);
    } catch (StatusRuntimeException e) {
      throw new OpsException(ExitCode.UNAVAILABLE, node + " did not answer: " + e.getStatus(), e);
    }
  }

  @Override
  public void close() {
    admin.close();
  }
}
