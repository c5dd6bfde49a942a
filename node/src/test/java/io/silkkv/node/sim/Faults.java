package io.silkkv.node.sim;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.sim.SimulatedNode.Running;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.sim.Disk;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What goes wrong. Faults overlap, but data is destroyed only while every group can spare a
 * replica. Each run has its own choice of kinds, which reaches states that a mix of all would not.
 */
final class Faults {
  private static final List<Operation> CHANGES =
      Stream.of(Operation.values()).filter(Operation::mutates).toList();

  /** Clients are refused; the log too; flushes too; soon everything. */
  private static final List<Long> FREE_BYTES =
      List.of(SimulatedNode.IN_RESERVE, 2L << 20, 1L << 20, 2_000L);

  private final SimulatedCluster cluster;
  private final World world;
  private final List<Key> keys;
  private final List<Kind> kinds;

  /** Whether a node runs on a disk that stands in for another. */
  private boolean disksAway;

  /** A kind of fault. */
  enum Kind {
    KILL,
    POWER_CUT,
    POWER_CUT_IN_A_WRITE,
    POWER_CUT_OF_ALL,
    PAUSE,
    PARTITION,
    ONE_WAY_PARTITION,
    FULL_DISK,
    LOST_DISK,
    RETURNING_DISKS,
    DAMAGE,
    BACKUP,
    STALLED_DISK,
    STOP,
    FULL_DISK_IN_A_WRITE,
    IO_ERROR,
    DEAD_VOLUME,
    ONLY_SMALL_MESSAGES,
    SLOW_DISKS,
    STALLED_JOBS,
    HANGING_CALL
  }

  Faults(SimulatedCluster cluster, List<Key> keys, List<Kind> allowed) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.keys = keys;
    this.kinds = Stream.generate(() -> world.any(allowed)).limit(6).toList();
  }

  void strike() {
    Kind kind = world.any(kinds);
    long group = world.any(cluster.map().groups()).number();
    SimulatedNode anyNode = world.any(cluster.nodes);
    SimulatedNode victim =
        world.random().nextBoolean() ? cluster.leaderOf(group).orElse(anyNode) : anyNode;
    Duration time = world.between(1, world.any(List.of(3_000, 15_000, 40_000)));
    world.note("fault: " + kind + " of " + victim.name + " for " + time.toMillis() + " ms");
    switch (kind) {
      case KILL -> victim.stop(false, time);
      case STOP -> victim.stopGracefully();
      case POWER_CUT -> victim.stop(true, time);
      case POWER_CUT_IN_A_WRITE -> victim.cutPowerSoon();
      case POWER_CUT_OF_ALL ->
          cluster.nodes.forEach(node -> node.stop(true, world.between(0, 3_000)));
      case PAUSE ->
          victim
              .running()
              .map(Running::host)
              .filter(host -> !host.isPaused())
              .ifPresent(host -> host.pause(time));
      case PARTITION -> isolate(victim, true, time);
      case ONE_WAY_PARTITION -> isolate(victim, false, time);
      case ONLY_SMALL_MESSAGES -> loseLargeMessages(victim, time);
      case FULL_DISK -> {
        victim.fill(anyVolume(), world.any(FREE_BYTES));
        world.after(time, victim::freeSpace);
      }
      case FULL_DISK_IN_A_WRITE -> victim.fillUnderATable(time);
      case IO_ERROR -> victim.failSoon(world.any(CHANGES));
      case DEAD_VOLUME -> victim.failVolume(anyVolume(), time);
      case STALLED_DISK -> victim.running().ifPresent(up -> up.host().stallLogs(time));
      case SLOW_DISKS -> Stream.of(victim, anyNode).forEach(node -> slowDisk(node, time));
      case STALLED_JOBS -> victim.stallJobs(world.any(List.of(JobPool.FLUSH, JobPool.L0)), time);
      case HANGING_CALL -> victim.hang(anyVolume().resolve("hangs.sst"), time.multipliedBy(4));
      case LOST_DISK ->
          ifSafe(() -> world.note("lost: " + victim.swap(victim.blankDisk()).label()));
      case RETURNING_DISKS ->
          ifSafe(() -> unmount(holders(group, world.any(List.of(1, 2, 2))), time));
      case DAMAGE -> ifSafe(() -> damage(anyNode));
      case BACKUP ->
          cluster.leaderOf(group).flatMap(SimulatedNode::running).ifPresent(up -> hold(up, group));
    }
  }

  private void slowDisk(SimulatedNode node, Duration time) {
    node.diskTakes(world.between(10, 500), world.between(1, 50));
    world.after(time, () -> node.diskTakes(cluster.diskLatency, cluster.diskLatency));
  }

  private Path anyVolume() {
    List<Path> used = new ArrayList<>(cluster.config.dataDirectories());
    cluster.config.get(Setting.NODE_LOG_DIR).ifPresent(used::add);
    return world.any(used);
  }

  private void ifSafe(Runnable destruction) {
    if (!disksAway && cluster.weakness().isEmpty()) {
      destruction.run();
    }
  }

  /** Nodes of a group, rather without the meta shard: the map then still changes. */
  private List<SimulatedNode> holders(long group, int count) {
    ShardMap map = cluster.map();
    return map.group(group).replicas().stream()
        .map(ReplicaRef::nodeId)
        .sorted(Comparator.comparing(node -> map.meta().replicaOn(node) != null))
        .limit(count)
        .map(cluster::node)
        .toList();
  }

  /** Clients still reach it. */
  private void isolate(SimulatedNode victim, boolean bothWays, Duration time) {
    boolean deaf = world.random().nextBoolean();
    for (SimulatedNode other : cluster.nodes) {
      if (!other.equals(victim) && world.random().nextInt(5) > 0) {
        if (bothWays || deaf) {
          world.cut(other.name, victim.name);
        }
        if (bothWays || !deaf) {
          world.cut(victim.name, other.name);
        }
      }
    }
    world.after(time, world::mendLinks);
  }

  /** From the victim, to and from it, or between all nodes. Heartbeats and votes pass. */
  private void loseLargeMessages(SimulatedNode victim, Duration time) {
    int maxBytes = world.any(List.of(64, 300, 1_400));
    boolean bothWays = world.random().nextBoolean();
    for (SimulatedNode from : world.random().nextInt(4) == 0 ? cluster.nodes : List.of(victim)) {
      for (SimulatedNode to : cluster.nodes) {
        if (!to.equals(from)) {
          world.passOnly(maxBytes, from.name, to.name);
          if (bothWays) {
            world.passOnly(maxBytes, to.name, from.name);
          }
        }
      }
    }
    world.after(time, world::mendLinks);
  }

  /** Nodes start without their volumes and ask to join. Then the volumes are back. */
  private void unmount(List<SimulatedNode> nodes, Duration time) {
    disksAway = true;
    world.note("unmounted: " + nodes.stream().map(node -> node.name).toList());
    nodes.forEach(node -> node.shelf.add(node.swap(node.blankDisk())));
    world.after(
        time.plusSeconds(5),
        () -> {
          nodes.forEach(
              node -> node.shelf.add(node.swap(node.shelf.remove(node.shelf.size() - 1))));
          disksAway = false;
        });
  }

  /**
   * Bits flip in several shards, and one replica reports damage at once. Its copy is slow, and the
   * leader may die meanwhile.
   */
  private void damage(SimulatedNode node) {
    List<ShardReplica> replicas =
        node.running().map(up -> List.copyOf(up.server().replicas())).orElse(List.of());
    if (replicas.isEmpty()) {
      return;
    }
    Rot rot = node.rot();
    for (long shardId : replicas.stream().map(ShardReplica::shardId).sorted().toList()) {
      List<Path> tables = rot.tables(shardId);
      if (!tables.isEmpty() && world.random().nextBoolean()) {
        Path table = world.any(tables);
        int offset = world.random().nextInt(rot.read(table).length);
        world.note("flipped: byte " + offset + " of " + table + " on " + node.name);
        rot.flip(table, offset);
      }
    }
    ShardReplica replica = world.any(replicas);
    replica.damaged(new CorruptionException("a table", 0, "has rotted"));
    cluster.ports.slow().add(node.name);
    world.after(Duration.ofSeconds(40), () -> cluster.ports.slow().remove(node.name));
    world.after(
        world.between(1_000, 3_000),
        () ->
            cluster
                .leaderOf(replica.group().number())
                .filter(leader -> !leader.equals(node))
                .ifPresent(leader -> leader.stop(false, Duration.ZERO)));
  }

  /** A backup's cut is consistent only if no write passes its hold. */
  private void hold(Running leader, long number) {
    GroupReplica group = leader.server().group(number);
    if (leader.host().isPaused() || !group.state().ready()) {
      return;
    }
    GroupReplica.Hold hold = group.hold(Duration.ofSeconds(4));
    long began = world.now();
    List<Key> held =
        keys.stream()
            .filter(key ->
                group.shards().stream()
                    .anyMatch(
                        id -> Invariants.serves(cluster, leader.server().replica(id), key.name)))
            .toList();
    Runnable release =
        () -> {
          List<Key> passed = held.stream().filter(key -> key.wroteSince(began)).toList();
          var _ =
              hold.release()
                  .thenAccept(inForce -> {
                    if (inForce && !passed.isEmpty()) {
                      world.found("writes passed a hold: " + passed);
                    }
                  });
        };
    world.after(Duration.ofSeconds(3), () -> leader.host().run(release));
  }

  /** Ends all faults. A node that the cluster refuses gets the disk back that the map names. */
  void heal() {
    world.mendLinks();
    cluster.ports.slow().clear();
    for (SimulatedNode node : cluster.nodes) {
      node.heal();
      NodeInfo known = cluster.map().findNode(node.name);
      for (Disk disk : List.copyOf(node.shelf)) {
        if (!disksAway && known != null && cluster.isDiskOf(known.peerId(), disk)) {
          node.shelf.remove(disk);
          node.shelf.add(node.swap(disk));
        }
      }
    }
  }
}
