package io.silkkv.node.member;

import io.silkkv.node.shard.MapWriter;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.FeatureLevels;
import io.silkkv.router.LeaderBalance;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.Splitting;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the whole cluster, at the node that leads the meta shard; every other node's rests.
 * It keeps nothing but what it saw a moment ago. Rounds do not overlap; {@link #tick} may be called
 * from any thread.
 */
public final class Coordinator {
  private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

  /** Leaderships that leave nodes in one round, together: each is an election for its clients. */
  static final int LEAVE_AT_ONCE = 8;

  private final ShardMapHolder maps;
  private final MapWriter writer;
  private final Peers peers;
  private final long calmNanos;
  private final LongSupplier nanoTime;
  private final AtomicBoolean busy = new AtomicBoolean();

  // Below: used by one round at a time.
  private Map<Long, String> leadersBefore = Map.of();
  private long leadersSince;
  private long hintedVersion;

  /** Shards whose lead was not taken over when it was last to move. */
  private Set<Long> refused = Set.of();

  /**
   * @param calm how long leaders must have stayed where they are before one is moved for balance
   */
  public Coordinator(
      ShardMapHolder maps, MapWriter writer, Peers peers, Duration calm, LongSupplier nanoTime) {
    this.maps = maps;
    this.writer = writer;
    this.peers = peers;
    this.calmNanos = calm.toNanos();
    this.nanoTime = nanoTime;
    this.leadersSince = nanoTime.getAsLong();
  }

  /** One round, when this node leads the meta shard and the last round has ended. */
  public CompletableFuture<Void> tick() {
    if (!writer.here() || !maps.readSinceStart() || !busy.compareAndSet(false, true)) {
      return CompletableFuture.completedFuture(null);
    }
    return round()
        .whenComplete(
            (done, failure) -> {
              busy.set(false);
              if (failure != null) {
                LOG.info("a round of the coordinator failed: {}", failure.toString());
              }
            });
  }

  private CompletableFuture<Void> round() {
    ShardMap map = maps.map();
    hint(map);
    Map<String, NodeStatus> statuses = new LinkedHashMap<>();
    CompletableFuture<Void> asked = CompletableFuture.completedFuture(null);
    Map<String, CompletableFuture<Optional<NodeStatus>>> answers = new LinkedHashMap<>();
    map.nodes().forEach(node -> answers.put(node.nodeId(), peers.status(node)));
    for (Map.Entry<String, CompletableFuture<Optional<NodeStatus>>> answer : answers.entrySet()) {
      asked =
          asked.thenCombine(
              answer.getValue(),
              (none, status) -> {
                status.ifPresent(found -> statuses.put(answer.getKey(), found));
                return null;
              });
    }
    return asked.thenCompose(none -> act(map, statuses));
  }

  /** Nodes would find the new map by themselves, but later. */
  private void hint(ShardMap map) {
    if (map.version() != hintedVersion) {
      hintedVersion = map.version();
      map.nodes().forEach(peers::hint);
    }
  }

  private CompletableFuture<Void> act(ShardMap map, Map<String, NodeStatus> statuses) {
    Map<Long, ReplicaStatus> leading = new HashMap<>();
    Map<Long, String> leaders = new HashMap<>();
    statuses.forEach(
        (nodeId, status) -> {
          for (ReplicaStatus replica : status.getReplicasList()) {
            ReplicaStatus other = leading.get(replica.getShardId());
            if (replica.getRole().equals("LEADER")
                && (other == null || other.getTerm() < replica.getTerm())) {
              leading.put(replica.getShardId(), replica);
              leaders.put(replica.getShardId(), nodeId);
            }
          }
        });
    return raise(map, statuses)
        .thenCompose(none -> settle(map, leading))
        .thenCompose(none -> route(map, leading))
        .thenCompose(none -> balance(map, leaders, statuses))
        .thenCompose(moved -> moved ? done() : drain(map, leaders, statuses.keySet()));
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> raise(ShardMap map, Map<String, NodeStatus> statuses) {
    ShardMap raised = FeatureLevels.raised(map, statuses);
    if (raised.equals(map)) {
      return done();
    }
    LOG.info("all nodes support feature level {}", raised.featureLevel());
    return writer.change(now -> FeatureLevels.raised(now, statuses)).thenAccept(this::hint);
  }

  /** Changes that the Raft groups have made are over. */
  private CompletableFuture<Void> settle(ShardMap map, Map<Long, ReplicaStatus> leading) {
    CompletableFuture<Void> all = done();
    for (Shard shard : map.all()) {
      ReplicaStatus leader = leading.get(shard.shardId());
      if (!shard.changing() || leader == null || !leader.getVotersSettled()) {
        continue;
      }
      Set<String> voters = new HashSet<>(leader.getVotersList());
      if (!Membership.settled(map, shard.shardId(), voters).equals(map)) {
        LOG.info("shard {}: its voters are now {}", shard.shardId(), voters);
        all =
            all.thenCompose(
                none ->
                    writer
                        .change(now -> Membership.settled(now, shard.shardId(), voters))
                        .thenAccept(this::hint));
      }
    }
    return all;
  }

  /** New shards that have a leader get their keys. */
  private CompletableFuture<Void> route(ShardMap map, Map<Long, ReplicaStatus> leading) {
    CompletableFuture<Void> all = done();
    for (Shard shard : map.shards()) {
      Shard.Split split = shard.split();
      ReplicaStatus leader = split == null ? null : leading.get(split.newShardId());
      if (leader != null && leader.getLeaderReady()) {
        LOG.info("{} is split: {}", shard, split);
        Set<String> voters = Set.copyOf(leader.getVotersList());
        all =
            all.thenCompose(
                none ->
                    writer
                        .change(now -> Splitting.done(now, shard.shardId(), voters))
                        .thenAccept(this::hint));
      }
    }
    return all;
  }

  /** Completes with whether leaderships were moved, or are to be moved before anything else. */
  private CompletableFuture<Boolean> balance(
      ShardMap map, Map<Long, String> leaders, Map<String, NodeStatus> statuses) {
    long now = nanoTime.getAsLong();
    if (!leaders.equals(leadersBefore)) {
      leadersBefore = Map.copyOf(leaders);
      leadersSince = now;
    }
    Set<String> able = new HashSet<>();
    Set<String> slow = new HashSet<>();
    statuses.forEach(
        (nodeId, status) -> {
          if (status.getReady()) {
            able.add(nodeId);
          }
          if (status.getDisk().getSlow()) {
            slow.add(nodeId);
          }
        });
    boolean calm =
        now - leadersSince >= calmNanos && able.size() == map.nodes().size() && slow.isEmpty();
    List<LeaderBalance.Move> moves = leaving(map, leaders, able, slow);
    if (moves.isEmpty() && calm) {
      LeaderBalance.Move move = LeaderBalance.next(map, leaders, able, slow);
      moves = move == null ? List.of() : List.of(move);
    }
    if (moves.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    Set<Long> notTaken = ConcurrentHashMap.newKeySet();
    CompletableFuture<Void> all = done();
    for (LeaderBalance.Move move : moves) {
      all = all.thenCombine(move(map, move, notTaken), (before, done) -> null);
    }
    return all.thenApply(
        done -> {
          // A move that was refused is not asked for again at once.
          leadersSince = nanoTime.getAsLong();
          refused = Set.copyOf(notTaken);
          return true;
        });
  }

  private CompletableFuture<Void> move(ShardMap map, LeaderBalance.Move move, Set<Long> notTaken) {
    LOG.info(
        "moving the lead of shard {} from {} to {}",
        move.shardId(),
        move.fromNode(),
        move.toNode());
    return peers
        .transferLeadership(map.node(move.fromNode()), move.shardId(), move.toNode())
        .thenAccept(
            taken -> {
              if (!taken) {
                notTaken.add(move.shardId());
              }
            });
  }

  /**
   * Leaderships that leave nodes which should not lead: several at once, because the clients of
   * each suffer until it has left, and a hand-over from a slow disk takes seconds. Each goes to a
   * node that may lead, so none moves twice. Those that were refused in the last round wait a
   * round, if there are others: they must not keep them from leaving.
   */
  private List<LeaderBalance.Move> leaving(
      ShardMap map, Map<Long, String> leaders, Set<String> able, Set<String> slow) {
    Map<Long, String> planned = new HashMap<>(leaders);
    List<LeaderBalance.Move> moves = new ArrayList<>();
    List<LeaderBalance.Move> last = new ArrayList<>();
    LeaderBalance.Move move = LeaderBalance.next(map, planned, able, slow);
    while (move != null && mustLeave(map, move.fromNode(), slow)) {
      (refused.contains(move.shardId()) ? last : moves).add(move);
      planned.put(move.shardId(), move.toNode());
      move = LeaderBalance.next(map, planned, able, slow);
    }
    List<LeaderBalance.Move> now = moves.isEmpty() ? last : moves;
    return now.subList(0, Math.min(LEAVE_AT_ONCE, now.size()));
  }

  private static boolean mustLeave(ShardMap map, String nodeId, Set<String> slow) {
    NodeInfo node = map.findNode(nodeId);
    return slow.contains(nodeId) || (node != null && node.draining());
  }

  /** Replicas follow the leaderships. */
  private CompletableFuture<Void> drain(
      ShardMap map, Map<Long, String> leaders, Set<String> alive) {
    for (String leader : leaders.values()) {
      @Nullable NodeInfo node = map.findNode(leader);
      if (node != null && node.draining() && canLeadElsewhere(map, leaders, leader)) {
        return done();
      }
    }
    if (Membership.nextDrainStep(map, alive).isEmpty()) {
      return done();
    }
    return writer
        .change(now -> Membership.nextDrainStep(now, alive).orElse(now))
        .thenAccept(this::hint);
  }

  /** The only replica of a shard must be copied before the lead can move. */
  private static boolean canLeadElsewhere(ShardMap map, Map<Long, String> leaders, String nodeId) {
    return map.all().stream()
        .anyMatch(
            shard ->
                nodeId.equals(leaders.get(shard.shardId()))
                    && shard.replicas().stream()
                        .anyMatch(
                            replica -> {
                              NodeInfo node = map.findNode(replica.nodeId());
                              return !replica.nodeId().equals(nodeId)
                                  && node != null
                                  && !node.draining();
                            }));
  }
}
