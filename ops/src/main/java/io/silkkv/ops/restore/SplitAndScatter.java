package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.ingest.Presplit;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Plural;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Gives a cluster the shards of a backup before their keys come, while that moves no data. */
public final class SplitAndScatter {
  private static final Duration POLL = Duration.ofMillis(20);

  /** Less is not worth a move. */
  private static final long MIN_SPREAD_BYTES = 16 << 20;

  private final AdminClient admin;
  private final LongSupplier nanoClock;
  private final Consumer<String> notes;
  private final Presplit presplit;

  public SplitAndScatter(AdminClient admin, Console console) {
    this.admin = admin;
    this.nanoClock = console.nanoClock();
    this.notes = console.err()::println;
    this.presplit = new Presplit(admin, console, admin.deadline(), true);
  }

  /** Splits the cluster where the backup's shards began. */
  public void split(List<ByteString> starts) throws InterruptedException {
    presplit.make(starts);
  }

  /**
   * Brings nodes without data into use. A split leaves a shard on its nodes, and the planner would
   * move it only once it is filled, and more slowly than a restore fills disks.
   */
  public void spread(List<Backup.Shard> shards) throws InterruptedException {
    ShardMap map = admin.map().shards();
    if (shards.stream().mapToLong(ScatterPlan::bytes).sum() < MIN_SPREAD_BYTES
        || map.policy().paused()
        || map.shards().stream().anyMatch(shard -> map.held(shard.shardId()))) {
      return;
    }
    List<NodeInfo> nodes = new ArrayList<>();
    admin
        .statuses(map)
        .forEach((node, said) -> {
          NodeStatus status = said.status();
          if (!node.draining() && status != null && !status.getDisk().getFull()) {
            nodes.add(node);
          }
        });
    int replicas = map.shards().get(0).staying().size();
    if (nodes.size() <= replicas || nodes.stream().allMatch(node -> hasShard(map, node))) {
      return;
    }
    NavigableMap<ByteString, Set<String>> wanted = new TreeMap<>(KeyOrder::compare);
    for (ScatterPlan.Run run : ScatterPlan.plan(shards, nodes, replicas)) {

      wanted.put(run.start(), run.nodes());
    }
    split(List.copyOf(wanted.keySet()));
    notes.accept("spreading the shards over " + Plural.of(nodes.size(), "node"));
    move(wanted);
  }

  private static boolean hasShard(ShardMap map, NodeInfo node) {
    return map.shards().stream().anyMatch(shard -> shard.replicaOn(node.nodeId()) != null);
  }

  /** Gives up after a deadline without progress: the restore can do without it. */
  private void move(NavigableMap<ByteString, Set<String>> wanted) throws InterruptedException {
    Set<Long> moved = new TreeSet<>();
    long progressAt = nanoClock.getAsLong();
    String obstacle = "a move does not end";
    boolean open = true;
    while (open && nanoClock.getAsLong() - progressAt < admin.deadline().toNanos()) {
      ShardMap map = admin.map().shards();
      open = false;
      for (Shard shard : map.shards()) {
        Set<String> nodes = Objects.requireNonNull(wanted.floorEntry(shard.start())).getValue();
        Optional<String> to = nodes.stream().filter(id -> shard.replicaOn(id) == null).findFirst();
        Optional<String> from =
            shard.replicas().stream()
                .map(ReplicaRef::nodeId)
                .filter(id -> !nodes.contains(id))
                .findFirst();
        open |= shard.changing() || (from.isPresent() && to.isPresent());
        if (from.isPresent() && to.isPresent() && map.atRest(shard.shardId())) {
          try {
            admin.changeReplicas(shard.shardId(), to.get(), from.get());
            moved.add(shard.shardId());
            progressAt = nanoClock.getAsLong();
          } catch (OpsException e) {
            obstacle = String.valueOf(e.getMessage());
          }
        }
      }
      pause();
    }
    if (!moved.isEmpty()) {
      admin.releasePlacement(List.copyOf(moved));
    }
    if (open) {
      notes.accept("the cluster will spread the shards later: " + obstacle);
    }
  }

  private static void pause() throws InterruptedException {
    LockSupport.parkNanos(POLL.toNanos());
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}
