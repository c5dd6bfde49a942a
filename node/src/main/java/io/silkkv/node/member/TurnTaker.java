package io.silkkv.node.member;

import io.silkkv.engine.Turns;
import io.silkkv.engine.Turns.Standing;
import io.silkkv.engine.api.Strain;
import io.silkkv.engine.api.Turn;
import io.silkkv.node.cluster.StatusSource;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.TurnStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes turns at compacting with this node's neighbours, by the rule of {@link Turns}. It asks them
 * only while the node gets writes. Turns need a spare follower in every group: with any replica
 * down, behind or of a release without turns, the node schedules on its own. Thread-safe.
 */
public final class TurnTaker {
  private static final Logger LOG = LoggerFactory.getLogger(TurnTaker.class);

  /** With fewer voters, a commit needs them all. */
  private static final int FEWEST_VOTERS = 3;

  /** The node's I/O scheduler; see the methods of {@link io.silkkv.engine.EngineResources}. */
  public record Scheduler(Supplier<Strain> strain, Consumer<Turn> take, DoubleConsumer stagger) {}

  private record Taken(Turn turn, long since) {}

  private final String peerId;
  private final ShardMapHolder maps;
  private final StatusSource peers;
  private final Scheduler scheduler;
  private final boolean enabled;
  private final LongSupplier nanoTime;
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Written by one round at a time. */
  private volatile Taken taken;

  /**
   * @param enabled false: this node takes no turns, and so none of its neighbours does
   */
  public TurnTaker(
      String peerId,
      ShardMapHolder maps,
      StatusSource peers,
      Scheduler scheduler,
      boolean enabled,
      LongSupplier nanoTime) {
    this.peerId = peerId;
    this.maps = maps;
    this.peers = peers;
    this.scheduler = scheduler;
    this.enabled = enabled;
    this.nanoTime = nanoTime;
    this.taken = new Taken(Turn.PLAIN, nanoTime.getAsLong());
  }

  /** What this node tells others. */
  public TurnStatus status() {
    Taken now = taken;
    Strain strain = scheduler.strain().get();
    return TurnStatus.newBuilder()
        .setTurn(enabled ? now.turn().name() : "")
        .setMillis(TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - now.since()))
        .setFill(strain.fill())
        .setDueBytes(strain.dueBytes())
        .setHarmSeconds(strain.harmSeconds())
        .setBrakeRate(strain.brakeRate())
        .build();
  }

  /** One round, when the last has ended. Call it at least once a second. */
  public CompletableFuture<Void> tick() {
    if (!enabled || !busy.compareAndSet(false, true)) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.completedFuture(maps.map())
        .thenCompose(this::round)
        .whenComplete(
            (done, failure) -> {
              busy.set(false);
              if (failure != null) {
                LOG.warn("cannot take turns", failure);
              }
            });
  }

  private CompletableFuture<Void> round(ShardMap map) {
    List<Group> groups =
        map.groups().stream()
            .filter(group -> group.number() != ShardMap.META_SHARD_ID)
            .filter(group -> group.replicaOf(peerId) != null)
            .toList();
    List<NodeInfo> nodes =
        groups.stream()
            .flatMap(group -> group.replicas().stream().map(ReplicaRef::nodeId))
            .distinct()
            .sorted()
            .map(map::node)
            .toList();
    int rank = nodes.stream().map(NodeInfo::peerId).toList().indexOf(peerId);
    scheduler.stagger().accept(rank < 0 ? 1 : 1 - (double) rank / nodes.size());
    if (rank < 0
        || !scheduler.strain().get().writing()
        || groups.stream().anyMatch(g -> g.changing() || g.replicas().size() < FEWEST_VOTERS)) {
      take(Turn.PLAIN);
      return CompletableFuture.completedFuture(null);
    }
    String nodeId = nodes.get(rank).nodeId();
    return StatusSnapshot.take(peers, nodes)
        .thenAccept(snapshot -> act(nodeId, groups, nodes, snapshot));
  }

  private void act(
      String nodeId, List<Group> groups, List<NodeInfo> nodes, StatusSnapshot snapshot) {
    Map<String, Standing> neighbours = new HashMap<>(snapshot.standings());
    boolean spare =
        neighbours.size() == nodes.size() && groups.stream().allMatch(snapshot::isHealthy);
    Standing self = neighbours.remove(nodeId);
    take(self == null || !spare ? Turn.PLAIN : Turns.next(self, List.copyOf(neighbours.values())));
  }

  private void take(Turn turn) {
    if (turn != taken.turn()) {
      taken = new Taken(turn, nanoTime.getAsLong());
    }
    scheduler.take().accept(turn);
  }
}
