package io.silkkv.node.member;

import io.silkkv.engine.Turns.Standing;
import io.silkkv.node.shard.MapWriter;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.Draining;
import io.silkkv.router.FeatureLevels;
import io.silkkv.router.Group;
import io.silkkv.router.GroupCount;
import io.silkkv.router.LeaderBalance;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Regrouping;
import io.silkkv.router.Regrowing;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.NodeStatus;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the whole cluster, at the node that leads the meta shard; every other node's rests.
 * It keeps nothing but what it saw a moment ago. Rounds of one kind do not overlap; {@link #tick}
 * and {@link #hurry} may be called from any thread.
 */
public final class Coordinator {
  private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

  /** Leaderships that leave nodes in one round, together: each is an election for its clients. */
  static final int LEAVE_AT_ONCE = 8;

  /** How long a node must be silent before a drain gives up on a replica that it was to get. */
  private static final long GONE_NANOS = Duration.ofSeconds(5).toNanos();

  /** A quick round follows after this fraction of the time that the map has waited already. */
  private static final int HURRY_DIVISOR = 8;

  private final ShardMapHolder maps;
  private final MapWriter writer;
  private final Peers peers;
  private final long calmNanos;
  private final int configuredGroups;
  private final LongSupplier nanoTime;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final AtomicBoolean hurrying = new AtomicBoolean();
  private final AtomicLong hintedVersion = new AtomicLong();

  /** Nodes that answered the last census; replaced by rounds of both kinds. */
  private volatile Set<String> answering = Set.of();

  // Below: used by one quick round at a time.
  private long awaitedVersion;
  private long awaitedSince;
  private long hurriedAt;

  // Below: used by one round at a time.
  private Map<Long, String> leadersBefore = Map.of();
  private long leadersSince;
  private final Map<String, Long> silentSince = new HashMap<>();

  /** The last report of each node, so that an outage does not change the number of groups. */
  private final Map<String, Integer> processors = new HashMap<>();

  /** Shards whose lead was not taken over when it was last to move. */
  private Set<Long> refused = Set.of();

  /**
   * @param calm how long leaders must have stayed where they are before one is moved for balance
   * @param configuredGroups the wanted number of data groups; 0 to follow the hardware
   */
  public Coordinator(
      ShardMapHolder maps,
      MapWriter writer,
      Peers peers,
      Duration calm,
      int configuredGroups,
      LongSupplier nanoTime) {
    this.maps = maps;
    this.writer = writer;
    this.peers = peers;
    this.calmNanos = calm.toNanos();
    this.configuredGroups = configuredGroups;
    this.nanoTime = nanoTime;
    this.leadersSince = nanoTime.getAsLong();
  }

  /** One round, when this node leads the meta shard and the last round has ended. */
  public CompletableFuture<Void> tick() {
    return run(busy, this::round);
  }

  /**
   * One quick round, which only ends pending operations. It waits neither for dead nodes nor for a
   * leader transfer. Call it every few tens of milliseconds: it asks nobody while nothing is
   * pending, and less and less often while an operation is stuck.
   */
  public CompletableFuture<Void> hurry() {
    return Progress.isAwaited(maps.map()) ? run(hurrying, this::quickRound) : done();
  }

  private CompletableFuture<Void> run(
      AtomicBoolean running, Supplier<CompletableFuture<Void>> round) {
    if (!writer.here() || !maps.readSinceStart() || !running.compareAndSet(false, true)) {
      return done();
    }
    return done()
        .thenCompose(none -> round.get())
        .whenComplete(
            (done, failure) -> {
              running.set(false);
              if (failure != null) {
                LOG.info("a round of the coordinator failed: {}", failure.toString());
              }
            });
  }

  private CompletableFuture<Void> round() {
    ShardMap map = maps.map();
    return ask(map, map.nodes()).thenCompose(census -> act(map, census));
  }

  private CompletableFuture<Void> quickRound() {
    ShardMap map = maps.map();
    long now = nanoTime.getAsLong();
    if (map.version() != awaitedVersion) {
      awaitedVersion = map.version();
      awaitedSince = now;
    } else if (now - hurriedAt < (now - awaitedSince) / HURRY_DIVISOR) {
      return done();
    }
    hurriedAt = now;
    return ask(map, map.nodes().stream().filter(node -> answering.contains(node.nodeId())).toList())
        .thenCompose(census -> write(map, Progress.noted(map, census)));
  }

  private CompletableFuture<Census> ask(ShardMap map, List<NodeInfo> nodes) {
    hint(map);
    return Census.take(peers, nodes)
        .thenApply(
            census -> {
              answering = census.statuses().keySet();
              return census;
            });
  }

  /** Nodes would find the new map by themselves, but later. */
  private void hint(ShardMap map) {
    if (hintedVersion.getAndAccumulate(map.version(), Math::max) < map.version()) {
      map.nodes().forEach(peers::hint);
    }
  }

  private CompletableFuture<Void> act(ShardMap map, Census census) {
    // A hint may have been lost.
    census
        .nodes(status -> status.getShardMapVersion() < map.version())
        .forEach(nodeId -> peers.hint(map.node(nodeId)));
    Set<String> gone = gone(map, census);
    ShardMap noted = Progress.noted(map, census);
    return write(map, regrouped(noted, census))
        .thenCompose(none -> raise(map, census.statuses()))
        .thenCompose(none -> balance(map, leaders(map, census), census))
        .thenCompose(moved -> moved ? done() : moveReplicas(map, census, gone));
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
        : writer
            .change(now -> now.equals(seen) ? next : now)
            .thenAccept(
                written -> {
                  hint(written);
                  if (written.equals(next)) {
                    log(seen, next);
                  }
                });
  }

  private static void log(ShardMap before, ShardMap after) {
    for (Group group : after.groups()) {
      Group old = before.group(group.number());
      if (old == null || !old.replicas().equals(group.replicas())) {
        LOG.info(
            "group {} is on {}",
            group.number(),
            group.replicas().stream().map(ReplicaRef::describe).toList());
      }
    }
    for (Shard shard : after.shards()) {
      Shard old = before.byId(shard.shardId());
      if (old == null || old.groupNumber() != shard.groupNumber()) {
        LOG.info("{} is in group {}", shard, shard.groupNumber());
      }
    }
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

  /** Only nodes with data count: another group would not bring any to the others. */
  private ShardMap regrouped(ShardMap map, Census census) {
    census.statuses().forEach((nodeId, status) -> processors.put(nodeId, status.getProcessors()));
    processors.keySet().removeIf(nodeId -> map.findNode(nodeId) == null);
    int fewest = processors.values().stream().min(Integer::compare).orElse(0);
    List<NodeInfo> holders =
        map.groups().stream()
            .filter(group -> group.number() != ShardMap.META_SHARD_ID)
            .flatMap(group -> group.staying().stream())
            .map(replica -> map.node(replica.nodeId()))
            .distinct()
            .toList();
    int wanted =
        GroupCount.wanted(
            configuredGroups, holders, node -> processors.getOrDefault(node.nodeId(), fewest));
    return Regrouping.next(map, wanted, census::isHealthy);
  }

  /** Leaders by the first shard of their group, which is how a leadership is named. */
  private static Map<Long, String> leaders(ShardMap map, Census census) {
    Map<Long, String> leaders = new HashMap<>();
    census
        .leaders()
        .forEach(
            (group, nodeId) ->
                map.shardsOf(group).stream()
                    .findFirst()
                    .ifPresent(first -> leaders.put(first.shardId(), nodeId)));
    return leaders;
  }

  /** Completes with whether leaderships were moved, or are to be moved before anything else. */
  private CompletableFuture<Boolean> balance(
      ShardMap map, Map<Long, String> leaders, Census census) {
    long now = nanoTime.getAsLong();
    if (!leaders.equals(leadersBefore)) {
      leadersBefore = Map.copyOf(leaders);
      leadersSince = now;
    }
    Set<String> able = census.nodes(NodeStatus::getReady);
    Set<String> slow = census.nodes(status -> status.getDisk().getSlow());
    boolean calm =
        now - leadersSince >= calmNanos
            && able.size() == map.nodes().size()
            && slow.isEmpty()
            && map.handovers().isEmpty();
    List<LeaderBalance.Move> moves = leaving(map, leaders, able, slow);
    if (moves.isEmpty() && calm) {
      Set<String> rested = new HashSet<>(able);
      census.standings().values().stream()
          .filter(Standing::recovers)
          .forEach(node -> rested.remove(node.node()));
      LeaderBalance.Move move = LeaderBalance.next(map, leaders, rested, slow);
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
        "moving the lead of shard {} and its group from {} to {}",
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
  private CompletableFuture<Void> moveReplicas(ShardMap map, Census census, Set<String> gone) {
    Optional<ShardMap> next =
        Draining.next(
            map,
            census.withRoom(),
            census.allowsWithdrawal() ? gone : Set.of(),
            shard -> census.obstacle(shard).isEmpty());
    return write(
        map, next.orElseGet(() -> Regrowing.next(map, census.withRoom(), census::isHealthy)));
  }
}
