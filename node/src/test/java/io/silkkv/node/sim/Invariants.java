package io.silkkv.node.sim;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.sim.SimulatedNode.Running;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.sim.World;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.router.Group;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What must hold of the replicas: at every moment, and once the faults are over. */
final class Invariants {
  private static final Duration PERIOD = Duration.ofMillis(500);

  /** Of a leader that lacks data, beside a replica that could take over. */
  private static final int TOLERATED_POLLS = 30;

  private final SimulatedCluster cluster;
  private final World world;
  private final List<Key> keys;

  /** By peer and group. */
  private Map<String, Integer> unfitPolls = Map.of();

  Invariants(SimulatedCluster cluster, List<Key> keys) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.keys = keys;
    world.every(() -> PERIOD, this::look);
  }

  private void look() {
    List<Running> running = cluster.running();
    oneOwnerPerKey(running);
    leadersAreFit(running);
    cluster.nodes.stream()
        .filter(node -> !node.hasRotted())
        .flatMap(node -> node.running().stream())
        .forEach(this::filesAreIntact);
  }

  /**
   * A repair must not hide that the product has damaged its own files. Files on a dead volume count
   * as damaged.
   */
  private void filesAreIntact(Running up) {
    for (GroupReplica group : up.server().groups()) {
      String damage = group.intact() ? "" : group.state().repair().damage();
      if (damage.startsWith("corrupt file") && !damage.contains("] is dead")) {
        world.found(up.peerId() + " is damaged on a sound disk: " + damage);
      }
    }
  }

  /** Whether a replica would answer for a key from its own data, at most after a round. */
  static boolean serves(SimulatedCluster cluster, @Nullable ShardReplica replica, ByteString key) {
    Shard widest = replica == null ? null : cluster.firstSeen(replica.shardId());
    return widest != null
        && widest.contains(key)
        && (replica.end() == null || replica.end().compareTo(Slice.wrap(key.toByteArray())) > 0)
        && (replica.holdsLease() || (replica.hasMajority() && !isDeposed(cluster, replica)));
  }

  /** Without a lease, a leader learns that only when it asks for its next read. */
  private static boolean isDeposed(SimulatedCluster cluster, ShardReplica leader) {
    long term = leader.group().state().term();
    return cluster.running().stream()
        .map(up -> up.server().group(leader.group().number()))
        .anyMatch(member -> member != null && member.state().term() > term);
  }

  private void oneOwnerPerKey(List<Running> running) {
    List<ShardReplica> leaders =
        running.stream()
            .flatMap(up -> up.server().replicas().stream())
            .filter(ShardReplica::leads)
            .toList();
    for (Key key : keys) {
      List<Long> owners =
          leaders.stream()
              .filter(replica -> serves(cluster, replica, key.name))
              .map(ShardReplica::shardId)
              .toList();
      if (owners.size() > 1) {
        world.found("two owners: replicas of the shards " + owners + " serve " + key);
      }
    }
  }

  private void leadersAreFit(List<Running> running) {
    Map<String, Integer> now = new HashMap<>();
    boolean calm =
        !world.hasCuts()
            && running.stream().noneMatch(up -> up.host().isPaused() || up.host().logsStall());
    for (Running up : running) {
      for (GroupReplica group : up.server().groups()) {
        if (calm && group.leads() && !group.intact() && hasFitSuccessor(group, running)) {
          String who = up.peerId() + " leads group " + group.number();
          now.put(who, unfitPolls.getOrDefault(who, 0) + 1);
          if (now.get(who) == TOLERATED_POLLS) {
            world.found("leader in repair: " + who + " beside a whole replica");
          }
        }
      }
    }
    unfitPolls = now;
  }

  private static boolean hasFitSuccessor(GroupReplica leader, List<Running> running) {
    return leader.members().settled()
        && running.stream()
            .filter(up -> leader.successors().contains(up.peerId()))
            .map(up -> up.server().group(leader.number()))
            .anyMatch(other ->
                other != null
                    && other.intact()
                    && other.state().appliedIndex() >= leader.state().appliedIndex() - 1);
  }

  /** What the cluster is still busy with; empty when it is at rest. */
  Optional<String> unrest() {
    ShardMap map = cluster.map();
    if (!map.handovers().isEmpty() || !map.merges().isEmpty() || !map.splitting().isEmpty()) {
      return Optional.of(
          "an operation does not end: " + map.handovers() + map.merges() + map.splitting());
    }
    return cluster
        .weakness()
        .or(() -> cluster.nodes.stream().flatMap(node -> unrest(node, map).stream()).findFirst());
  }

  private Optional<String> unrest(SimulatedNode node, ShardMap map) {
    Running up = node.running().orElse(null);
    if (up == null || !up.core().state().health().ready()) {
      return Optional.of(
          node.name + " is not ready: " + (up == null ? "down" : up.core().state().health()));
    }
    for (GroupReplica group : up.server().groups()) {
      Group planned = map.group(group.number());
      ReplicaState state = group.state();
      String which = "group " + group.number() + " on " + up.peerId();
      if (planned == null
          || planned.replicaOf(up.peerId()) == null
          || !group.released().isEmpty()) {
        return Optional.of(which + " is left over, or keeps " + group.released());
      }
      if (state.unflushedLogBytes() > 4 * cluster.config.get(Setting.RAFT_UNFLUSHED_LOG_BYTES)
          || (state.logStartIndex() >= 0
              && state.flushedIndex() - state.logStartIndex()
                  > cluster.config.get(Setting.RAFT_KEEP_LOG_ENTRIES))) {
        return Optional.of("the log of " + which + " is not bounded: " + state);
      }
    }
    return Optional.empty();
  }

  /**
   * For a cluster at rest that takes no writes. Whether all replicas were far enough to compare.
   */
  boolean compareReplicas() {
    for (Shard shard : cluster.map().all()) {
      List<ShardReplica> replicas =
          shard.replicas().stream()
              .map(each ->
                  cluster
                      .node(each.nodeId())
                      .running()
                      .orElseThrow()
                      .server()
                      .replica(shard.shardId()))
              .toList();
      if (replicas.stream().anyMatch(Objects::isNull)
          || replicas.stream().map(ShardReplica::appliedIndex).distinct().count() > 1) {
        return false;
      }
      List<List<String>> contents = replicas.stream().map(Invariants::content).distinct().toList();
      if (contents.size() > 1) {
        world.found("replicas differ: shard " + shard.shardId() + " has " + contents);
      }
    }
    return true;
  }

  private static List<String> content(ShardReplica replica) {
    List<String> entries = new ArrayList<>();
    try (ReadView view = replica.engine().view();
        Cursor cursor = view.cursor(null, null)) {
      for (cursor.first(); cursor.valid(); cursor.next()) {
        entries.add(
            cursor.key().toUtf8() + "@" + cursor.version() + "=" + cursor.value().hashCode());
      }
    }
    return entries;
  }
}
