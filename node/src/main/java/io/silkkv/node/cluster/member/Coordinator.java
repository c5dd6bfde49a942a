package io.silkkv.node.cluster.member;

import io.silkkv.node.cluster.map.MapWriter;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.node.cluster.peer.StatusSource;
import io.silkkv.node.cluster.placement.Placer;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.Plan;
import io.silkkv.router.placement.Step;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The placement coordinator. It works only at the node that leads the meta shard. It notes what has
 * ended, and carries out what the {@link Placer} plans. Rounds of one kind do not overlap; {@link
 * #tick} and {@link #quickTick} may be called from any thread.
 *
 * <p>A round first plans by the statuses that the nodes have reported. Invariant: nothing is done
 * by those. If there is something to do, it asks all nodes and plans again.
 */
public final class Coordinator {
  private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

  /** A quick round follows after this fraction of the time that the map has waited already. */
  private static final int QUICK_ROUND_DIVISOR = 8;

  private final ShardMapHolder maps;
  private final MapWriter writer;
  private final Peers peers;
  private final Supplier<Map<String, NodeStatus>> reported;
  private final RoundPace pace = new RoundPace();
  private final Placer placer;
  private final Executor planning;
  private final LongSupplier nanoTime;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final AtomicBoolean inQuickRound = new AtomicBoolean();
  private final AtomicLong hintedVersion = new AtomicLong();

  /** Nodes that answered the last status snapshot; replaced by rounds of both kinds. */
  private volatile Set<String> answering = Set.of();

  // Below: used by one quick round at a time.
  private long awaitedVersion;
  private long awaitedSince;
  private long quickRoundAt;

  /**
   * @param reported the statuses that are known without asking, by node id
   * @param planning runs the planner, which is slow with many shards
   */
  public Coordinator(
      ShardMapHolder maps,
      MapWriter writer,
      Peers peers,
      Supplier<Map<String, NodeStatus>> reported,
      Placer placer,
      Executor planning,
      LongSupplier nanoTime) {
    this.maps = maps;
    this.writer = writer;
    this.peers = peers;
    this.reported = reported;
    this.placer = placer;
    this.planning = planning;
    this.nanoTime = nanoTime;
  }

  /** One round, when this node leads the meta shard, the last round has ended, and one is due. */
  public CompletableFuture<Void> tick() {
    if (!writer.here()) {
      placer.resign();
    }
    return run(busy, this::round);
  }

  /**
   * One quick round, which only ends pending operations. It waits neither for dead nodes nor for a
   * leader transfer. Call it every few tens of milliseconds while {@link #isAwaited}: it asks less
   * and less often while an operation is stuck.
   */
  public CompletableFuture<Void> quickTick() {
    return isAwaited() ? run(inQuickRound, this::quickRound) : done();
  }

  /** Whether the map has a pending operation. */
  public boolean isAwaited() {
    return OperationProgress.isAwaited(maps.map());
  }

  private CompletableFuture<Void> run(
      AtomicBoolean running, Supplier<CompletableFuture<Void>> round) {
    if (!writer.here() || !maps.readSinceStart() || !running.compareAndSet(false, true)) {
      return done();
    }
    return done()
        .thenCompose(none -> round.get())
        .whenComplete((done, failure) -> {
          running.set(false);
          if (failure != null) {
            LOG.info("a round of the coordinator failed: {}", failure.toString());
          }
        });
  }

  private CompletableFuture<Void> round() {
    ShardMap map = maps.map();
    if (OperationProgress.isAwaited(map)) {
      return askAndAct(map);
    }
    Map<String, NodeStatus> known = reported.get();
    if (!pace.isDue(map, known, placer.period(), nanoTime.getAsLong())) {
      return done();
    }

    StatusSource unlessKnown =
        node ->
            known.containsKey(node.nodeId())
                ? CompletableFuture.completedFuture(Optional.of(known.get(node.nodeId())))
                : peers.status(node);
    return ask(unlessKnown, map, map.nodes())
        .thenComposeAsync(snapshot -> isAtRest(map, snapshot) ? done() : askAndAct(map), planning);
  }

  private boolean isAtRest(ShardMap map, StatusSnapshot snapshot) {
    Plan plan = plan(map, snapshot);
    if (plan == null || !plan.steps().isEmpty() || !plan.next().equals(map)) {
      return false;
    }
    placer.accepted(plan);
    return true;
  }

  private CompletableFuture<Void> askAndAct(ShardMap map) {
    return ask(peers, map, map.nodes()).thenComposeAsync(snapshot -> act(map, snapshot), planning);
  }

  private CompletableFuture<Void> quickRound() {
    ShardMap map = maps.map();
    long now = nanoTime.getAsLong();
    if (map.version() != awaitedVersion) {
      awaitedVersion = map.version();
      awaitedSince = now;
    } else if (now - quickRoundAt < (now - awaitedSince) / QUICK_ROUND_DIVISOR) {
      return done();
    }
    quickRoundAt = now;
    return ask(
            peers,
            map,
            map.nodes().stream().filter(node -> answering.contains(node.nodeId())).toList())
        .thenCompose(snapshot -> write(map, OperationProgress.noted(map, snapshot)))
        .thenAccept(inForce -> {});
  }

  private CompletableFuture<StatusSnapshot> ask(
      StatusSource source, ShardMap map, List<NodeInfo> nodes) {
    hint(map);
    return StatusSnapshot.take(source, nodes)
        .thenApply(snapshot -> {
          answering = snapshot.statuses().keySet();
          return snapshot;
        });
  }

  /** Nodes would find the new map by themselves, but later. */
  private void hint(ShardMap map) {
    if (hintedVersion.getAndAccumulate(map.version(), Math::max) < map.version()) {
      map.nodes().forEach(peers::hint);
    }
  }

  /** Null if this node did not even hear itself, so that the silence of others means nothing. */
  private @Nullable Plan plan(ShardMap map, StatusSnapshot snapshot) {
    // A hint may have been lost.
    snapshot
        .nodes(status -> status.getShardMapVersion() < map.version())
        .forEach(nodeId -> peers.hint(map.node(nodeId)));
    GroupStatus meta = snapshot.leader(ShardMap.META_SHARD_ID);
    if (meta == null) {
      return null;
    }
    NodeInfo leader = map.findNode(meta.getLeaderNodeId());
    String self = leader != null && writer.hereAs(leader.peerId()) ? leader.nodeId() : "";
    return placer.plan(
        OperationProgress.noted(map, snapshot), snapshot.seen(map, self, meta.getTerm()));
  }

  private CompletableFuture<Void> act(ShardMap map, StatusSnapshot snapshot) {
    Plan plan = plan(map, snapshot);
    if (plan == null) {
      return done();
    }
    return write(map, plan.next())
        .thenCompose(inForce -> {
          if (inForce) {
            placer.accepted(plan);
          }
          return inForce ? moveLeaders(plan, snapshot) : done();
        });
  }

  /**
   * Completes with whether the next map is in force. A status snapshot says nothing about changes
   * that were decided after it: then the next round acts.
   */
  private CompletableFuture<Boolean> write(ShardMap seen, ShardMap next) {
    return next.equals(seen)
        ? CompletableFuture.completedFuture(true)
        : writer
            .change(now -> now.equals(seen) ? next : now)
            .thenApply(written -> {
              hint(written);
              if (written.equals(next)) {
                log(seen, next);
              }
              return written.equals(next);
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

  private CompletableFuture<Void> moveLeaders(Plan plan, StatusSnapshot snapshot) {
    // These transfer their leaderships themselves, and a second transfer would race with theirs.
    Set<String> marked = snapshot.nodes(status -> !status.getHealth().getSlow().isEmpty());
    CompletableFuture<Void> all = done();
    for (Step step : plan.steps()) {
      if (step instanceof Step.TransferLeadership lead && !marked.contains(lead.from())) {
        all =
            all.thenAcceptBoth(
                peers.transferLeadership(plan.next().node(lead.from()), lead.shardId(), lead.to()),
                (none, moved) -> {
                  if (moved) {
                    placer.taken(lead);
                  }
                });
      }
    }
    return all;
  }
}
