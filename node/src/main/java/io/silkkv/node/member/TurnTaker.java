package io.silkkv.node.member;

import io.silkkv.engine.Turns;
import io.silkkv.engine.Turns.Standing;
import io.silkkv.engine.api.Strain;
import io.silkkv.engine.api.Turn;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.TurnStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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

  /** Between attempts to hand leads over: each holds calls up, also when it fails. */
  private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The node's I/O scheduler; see the methods of {@link io.silkkv.engine.EngineResources}. */
  public record Scheduler(Supplier<Strain> strain, Consumer<Turn> take, DoubleConsumer stagger) {}

  private record Taken(Turn turn, long since) {}

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final Peers peers;
  private final Scheduler scheduler;
  private final boolean enabled;
  private final LongSupplier nanoTime;
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Written by one round at a time, like the next. */
  private volatile Taken taken;

  private volatile long nextHandOver;

  /**
   * @param enabled false: this node takes no turns, and so none of its neighbours does
   */
  public TurnTaker(
      String peerId,
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      Peers peers,
      Scheduler scheduler,
      boolean enabled,
      LongSupplier nanoTime) {
    this.peerId = peerId;
    this.maps = maps;
    this.replicas = replicas;
    this.peers = peers;
    this.scheduler = scheduler;
    this.enabled = enabled;
    this.nanoTime = nanoTime;
    this.nextHandOver = nanoTime.getAsLong();
    this.taken = new Taken(Turn.PLAIN, nextHandOver);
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
    return Census.take(peers, nodes).thenAccept(census -> act(nodeId, groups, nodes, census));
  }

  private void act(String nodeId, List<Group> groups, List<NodeInfo> nodes, Census census) {
    Map<String, Standing> neighbours = new HashMap<>(census.standings());
    boolean spare =
        neighbours.size() == nodes.size() && groups.stream().allMatch(census::isHealthy);
    Standing self = neighbours.remove(nodeId);
    if (self == null || !spare) {
      take(Turn.PLAIN);
      return;
    }
    take(Turns.next(self, List.copyOf(neighbours.values())));
    long now = nanoTime.getAsLong();
    if (now - nextHandOver >= 0) {
      for (Group group : groups) {
        ReplicaRef successor = successor(self, group, neighbours);
        var member = replicas.group(group.number());
        if (successor != null && member != null && member.leads()) {
          LOG.info("handing group {} to {}, to compact", group.number(), successor.nodeId());
          nextHandOver = now + HAND_OVER_NANOS;
          // The group reports the outcome as an event.
          var unused = member.transferLeadership(successor.peerId());
        }
      }
    }
  }

  private static @Nullable ReplicaRef successor(
      Standing self, Group group, Map<String, Standing> neighbours) {
    List<Standing> followers =
        group.replicas().stream()
            .map(replica -> neighbours.get(replica.nodeId()))
            .filter(Objects::nonNull)
            .toList();
    return Turns.successor(self, followers).map(next -> group.replicaOn(next.node())).orElse(null);
  }

  private void take(Turn turn) {
    if (turn != taken.turn()) {
      taken = new Taken(turn, nanoTime.getAsLong());
    }
    scheduler.take().accept(turn);
  }
}
