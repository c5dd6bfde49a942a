package io.silkkv.node.member;

import io.silkkv.node.shard.MapWriter;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.Draining;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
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

  /** How long a node must be silent before a drain gives up on a replica that it was to get. */
  private static final long GONE_NANOS = Duration.ofSeconds(5).toNanos();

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
  private final Map<String, Long> silentSince = new HashMap<>();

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
    return Census.take(peers, map.nodes()).thenCompose(census -> act(map, census));
  }

  /** Nodes would find the new map by themselves, but later. */
  private void hint(ShardMap map) {
    if (map.version() != hintedVersion) {
      hintedVersion = map.version();
      map.nodes().forEach(peers::hint);
    }
  }

  private CompletableFuture<Void> act(ShardMap map, Census census) {
    // A hint may have been lost.
    census
        .nodes(status -> status.getShardMapVersion() < map.version())
        .forEach(nodeId -> peers.hint(map.node(nodeId)));
    Set<String> gone = gone(map, census);
    return settle(map, census)
        .thenCompose(none -> raise(map, census.statuses()))
        .thenCompose(none -> route(map, census))
        .thenCompose(none -> balance(map, census.leaders(), census.statuses()))
        .thenCompose(moved -> moved ? done() : drain(map, census, gone));
  }

  private Set<String> gone(ShardMap map, Census census) {
    long now = nanoTime.getAsLong();
    Set<String> silent = new HashSet<>();
    map.nodes().forEach(node -> silent.add(node.nodeId()));
    silent.removeAll(census.statuses().keySet());
    silentSince.keySet().retainAll(silent);
    silent.removeIf(nodeId -> now - silentSince.computeIfAbsent(nodeId, id -> now) < GONE_NANOS);
    return silent;
  }

  /** A census says nothing about changes that were decided after it: then the next round acts. */
  private CompletableFuture<Void> write(ShardMap seen, ShardMap next) {
    return next.equals(seen)
        ? done()
        : writer.change(now -> now.equals(seen) ? next : now).thenAccept(this::hint);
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

  /** Takes note of the changes that Raft groups have made or given up. */
  private CompletableFuture<Void> settle(ShardMap map, Census census) {
    ShardMap next = map;
    for (Shard shard : map.all()) {
      ReplicaStatus leader = census.leader(shard.shardId());
      if (!shard.changing() || leader == null || !leader.getVotersSettled()) {
        continue;
      }
      Set<String> voters = Set.copyOf(leader.getVotersList());
      long before = next.version();
      next =
          leader.getHaltedAtMapVersion() == map.version()
              ? Membership.halted(next, shard.shardId(), voters)
              : Membership.settled(next, shard.shardId(), voters);
      if (next.version() != before) {
        LOG.info("shard {}: its voters are now {}", shard.shardId(), voters);
      }
    }
    return write(map, next);
  }

  /** New shards that have a leader get their keys. */
  private CompletableFuture<Void> route(ShardMap map, Census census) {
    CompletableFuture<Void> all = done();
    for (Shard shard : map.shards()) {
      Shard.Split split = shard.split();
      ReplicaStatus leader = split == null ? null : census.leader(split.newShardId());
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
  private CompletableFuture<Void> drain(ShardMap map, Census census, Set<String> gone) {
    Optional<ShardMap> next =
        Draining.next(
            map,
            census.withRoom(),
            census.allowsWithdrawal() ? gone : Set.of(),
            shard -> census.obstacle(shard).isEmpty());
    return write(map, next.orElse(map));
  }
}
