package io.silkkv.node.cluster.peer;

import io.silkkv.engine.api.EngineException;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.v1.DiskStatus;
import io.silkkv.v1.NodeStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Whether the disks that hold a shard have free space for more. A write fills the disks of all
 * replicas, and a node whose disk has no byte left must stop: so a leader refuses writes that need
 * space as soon as one of them is nearly full. A node that has long been silent holds nobody up.
 *
 * <p>While the own disk is nearly full, what memory holds is flushed: deletes free nothing before
 * they are in files, which compaction reads, and the log that they are in is kept until then.
 * Nothing else would flush them, because a memtable of deletes never fills. Only as long as there
 * is space for the files, though: a flush that waits for space holds up all later ones.
 * Thread-safe.
 */
public final class ReplicaDiskSpace {

  /** Between flushes of a disk that is full: each makes a file. */
  private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** What a flush takes besides its data: a filter, an index, blocks that are not full. */
  private static final long FILE_BYTES = 64 << 10;

  /** What a node said is valid so long. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final String nodeId;
  private final Supplier<DiskStatistics> disk;
  private final Supplier<Map<String, NodeStatus>> statuses;
  private final ReplicaDirectory replicas;
  private final Executor flushing;
  private final LongSupplier nanoTime;

  private record Report(String why, long at) {}

  /** Other nodes without free space; confined to the thread that ticks. */
  private final Map<String, Report> others = new HashMap<>();

  /** Nodes without free space, and why; nearly always empty. */
  private volatile Map<String, String> full = Map.of();

  /** When memory was last flushed to free space; confined to the thread that ticks. */
  private long flushedAt;

  private boolean fullBefore;

  /** The flushes that were begun last; confined to the thread that ticks. */
  private CompletableFuture<Void> begun = CompletableFuture.completedFuture(null);

  /**
   * @param disk of this node; must not wait
   * @param statuses of the nodes that answer, by node id; must not wait
   * @param flushing begins flushes, which may wait for an entry that is being applied
   */
  public ReplicaDiskSpace(
      String nodeId,
      Supplier<DiskStatistics> disk,
      Supplier<Map<String, NodeStatus>> statuses,
      ReplicaDirectory replicas,
      Executor flushing,
      LongSupplier nanoTime) {
    this.nodeId = nodeId;
    this.disk = disk;
    this.statuses = statuses;
    this.replicas = replicas;
    this.flushing = flushing;
    this.nanoTime = nanoTime;
  }

  /** What is known of this node's own disk. */
  public DiskStatistics own() {
    return disk.get();
  }

  /** Polls the disks; never waits. Call it often, from one thread. */
  public void tick() {
    long now = nanoTime.getAsLong();
    statuses.get().forEach((node, status) -> note(node, status.getDisk(), now));
    others.values().removeIf(report -> now - report.at() > VALID_NANOS);
    Map<String, String> found = new HashMap<>();
    others.forEach((node, report) -> found.put(node, report.why()));
    DiskStatistics here = disk.get();
    if (here.full()) {
      found.put(nodeId, why(nodeId, here.freeBytes(), here.reserveBytes()));
      if (begun.isDone() && (!fullBefore || now - flushedAt >= FLUSH_NANOS)) {
        flushedAt = now;
        begun = CompletableFuture.runAsync(() -> flushWithinFreeSpace(here.freeBytes()), flushing);
      }
    }
    fullBefore = here.full();
    full = Map.copyOf(found);
  }

  private void flushWithinFreeSpace(long freeBytes) {
    long available = freeBytes;
    for (Replica replica : replicas.replicas()) {
      ReplicaState state = replica.state();
      if (state.appliedIndex() <= state.flushedIndex()) {
        continue;
      }
      long needed = 2 * unflushedBytes(replica, state) + FILE_BYTES;
      if (available >= needed) {
        available -= needed;
        // The engine itself tells the node when it fails.
        var _ = replica.flush();
      }
    }
  }

  /** The lower of two upper bounds: the log has other shards too, and a memtable has slack. */
  private static long unflushedBytes(Replica replica, ReplicaState state) {
    try {
      return Math.min(state.unflushedLogBytes(), replica.engine().stats().memtableBytes());
    } catch (EngineException beingReplaced) {
      return state.unflushedLogBytes();
    }
  }

  private void note(String node, DiskStatus report, long now) {
    if (report.getFull() && !node.equals(nodeId)) {
      String why = why(node, report.getFreeBytes(), report.getReservedBytes());
      others.put(node, new Report(why, now));
    } else {
      others.remove(node);
    }
  }

  private static String why(String node, long free, long reserve) {
    return "the disk of node "
        + node
        + " is nearly full: "
        + free
        + " bytes are free, and writes leave "
        + reserve
        + " (node.disk-reserve-bytes). Delete data or free space on that disk";
  }

  /** Why writes that need space are refused in a shard now; empty when they are not. */
  public String noSpace(Shard shard) {
    Map<String, String> now = full;
    if (now.isEmpty()) {
      return "";
    }
    for (ReplicaRef replica : shard.replicas()) {
      String why = now.get(replica.nodeId());
      if (why != null) {
        return why;
      }
    }
    return "";
  }
}
