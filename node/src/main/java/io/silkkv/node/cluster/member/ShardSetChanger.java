package io.silkkv.node.cluster.member;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.status.ReleasedShard;
import io.silkkv.router.Handover;
import io.silkkv.router.Limits;
import io.silkkv.router.Merge;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardEpoch;
import io.silkkv.router.ShardMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the shard sets of the groups that this node leads follow the shard map: founds groups,
 * splits and merges shards, and takes the three steps of a handover. Each step follows from the map
 * and this node's replicas alone. An old map does no harm: a shard set refuses repeats, and changes
 * from an older map than its last. Confined to its thread, but for the ends of what it begins.
 */
public final class ShardSetChanger {
  private static final Logger LOG = LoggerFactory.getLogger(ShardSetChanger.class);

  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final Predicate<Shard> hasSpace;
  private final Runnable refreshMap;
  private final Runnable tickSoon;

  private record Proposal(long group, ShardSetChange change) {}

  /** Thread-safe; no more than the map has operations. */
  private final Set<Proposal> underWay = ConcurrentHashMap.newKeySet();

  /** Why proposals last failed. Thread-safe; emptied with each new map. */
  private final Map<Proposal, String> failures = new ConcurrentHashMap<>();

  private long seenVersion;

  /**
   * @param hasSpace whether no disk that holds a shard is full
   * @param refreshMap reads the map again soon
   * @param tickSoon has {@link #tick} called again in a few milliseconds
   */
  public ShardSetChanger(
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      Predicate<Shard> hasSpace,
      Runnable refreshMap,
      Runnable tickSoon) {
    this.maps = maps;
    this.replicas = replicas;
    this.hasSpace = hasSpace;
    this.refreshMap = refreshMap;
    this.tickSoon = tickSoon;
  }

  /**
   * Begins what is due; never waits. Call it every second or so, and at once when the map, a shard
   * set or a leader changes: a released shard serves nothing until it is adopted.
   */
  public void tick() {
    if (!maps.usable()) {
      return;
    }
    ShardMap map = maps.map();

    if (map.version() != seenVersion) {
      seenVersion = map.version();
      failures.clear();
    }
    map.handovers().forEach(handover -> handOver(map, handover));
    for (LocalGroup group : replicas.groups()) {
      long number = group.number();
      if (number == ShardMap.META_SHARD_ID || map.group(number) == null) {
        continue;
      }
      if (group.founded()) {
        group.released().forEach(released -> drop(map, group, released));
        reshape(map, group);
      } else if (group.leads()) {
        List<Long> shards = map.shardsOf(number).stream().map(Shard::shardId).toList();
        propose(map, group, new ShardSetChange.Found(shards));
      }
    }
  }

  /**
   * Proposes the adoption of released shards. Thread-safe, so that the thread which has applied a
   * release can call it: calls to the shard wait until it is adopted.
   */
  public void adoptReleased() {
    if (!maps.usable()) {
      return;
    }
    ShardMap map = maps.map();
    for (Handover handover : map.handovers()) {
      LocalGroup from = replicas.group(handover.from());
      if (from != null && released(from, handover.shardId()) != null) {
        handOver(map, handover);
      }
    }
  }

  private void handOver(ShardMap map, Handover handover) {
    LocalGroup from = replicas.group(handover.from());
    LocalGroup to = replicas.group(handover.to());
    long shardId = handover.shardId();
    // A shard that returns waits until its earlier stay is dropped.
    if (from == null || to == null || !to.founded() || released(to, shardId) != null) {
      return;
    }
    ReleasedShard released = released(from, shardId);
    if (released == null) {
      if (from.founded() && from.shards().contains(shardId) && canAdopt(from, to)) {
        propose(map, from, new ShardSetChange.Release(shardId, handover.id()));
      }
    } else if (released.handoverId() == handover.id() && !to.shards().contains(shardId)) {
      propose(map, to, released.adoption());
    }
  }

  /** The target's leader learns of the release from its own replica of the source. */
  private static boolean canAdopt(LocalGroup from, LocalGroup to) {
    String leader = to.leaderPeerId();
    return to.leads() || (leader != null && from.successors().contains(leader));
  }

  private static @Nullable ReleasedShard released(LocalGroup group, long shardId) {
    return group.released().stream().filter(r -> r.shardId() == shardId).findAny().orElse(null);
  }

  private void drop(ShardMap map, LocalGroup group, ReleasedShard released) {
    if (released.handoverId() > map.version()) {
      // This node may lead the target, and has not heard of the plan.
      refreshMap.run();
      return;
    }
    Shard shard = map.byId(released.shardId());
    if (shard == null || shard.groupNumber() != group.number()) {
      propose(map, group, new ShardSetChange.Drop(released.shardId()));
    }
  }

  private void reshape(ShardMap map, LocalGroup group) {
    List<Shard> splits = map.dueSplits(group.number());
    List<Merge> merges = map.dueMerges(group.number());
    if (!splits.isEmpty() || !merges.isEmpty()) {
      Set<Long> carried = new HashSet<>(group.shards());
      splits.forEach(shard -> divide(map, group, carried, shard));
      merges.forEach(merge -> merge(map, group, carried, merge));
    }
  }

  private void divide(ShardMap map, LocalGroup group, Set<Long> carried, Shard shard) {
    Split split = split(shard);
    if (canMake(carried, List.of(shard), split.newShardId())) {
      prepareAndPropose(map, group, new ShardSetChange.SplitShard(shard.shardId(), split));
    }
  }

  private void merge(ShardMap map, LocalGroup group, Set<Long> carried, Merge merge) {
    Shard left = Objects.requireNonNull(map.byId(merge.left()));
    Shard right = Objects.requireNonNull(map.byId(merge.right()));
    if (canMake(carried, List.of(left, right), merge.newShardId())) {
      prepareAndPropose(
          map,
          group,
          new ShardSetChange.Merge(
              merge.left(),
              merge.right(),
              merge.newShardId(),
              slice(left.start()),
              slice(right.start()),
              end(right)));
    }
  }

  private void prepareAndPropose(ShardMap map, LocalGroup group, ShardSetChange change) {
    if (group.prepare(change, tickSoon)) {
      propose(map, group, change);
    }
  }

  /** Whether a new shard can be made from others now. */
  private boolean canMake(Set<Long> carried, List<Shard> sources, long newShardId) {
    // A merge rewrites tables. A split only links them, and a move off a full disk may wait for it.
    return !carried.contains(newShardId)
        && sources.stream().map(Shard::shardId).allMatch(carried::contains)
        && (sources.size() == 1 || sources.stream().allMatch(hasSpace));
  }

  /** Does nothing at a follower. */
  private void propose(ShardMap map, LocalGroup group, ShardSetChange change) {
    if (!group.leads()) {
      return;
    }
    if (!group.state().ready()) {
      // No event tells when a new leader has applied the log.
      tickSoon.run();
      return;
    }
    Proposal proposal = new Proposal(group.number(), change);
    if (underWay.add(proposal)) {
      var _ =
          (change instanceof ShardSetChange.Found ? trim(map, group) : completedFuture(null))
              .thenCompose(none -> group.change(map.version(), change))
              .whenComplete((accepted, failure) -> {
                underWay.remove(proposal);
                if (failure != null) {
                  failed(proposal, String.valueOf(failure.getMessage()));
                } else if (!accepted) {
                  refreshMap.run();
                }
              });
    }
  }

  /**
   * A shard that release 0.1.0 has split off began as a whole copy of its parent, in a group of its
   * own. The parent's keys go before that group is founded, and so about once.
   */
  private CompletableFuture<?> trim(ShardMap map, LocalGroup group) {
    Shard shard = map.byId(group.number());
    Replica replica = replicas.replica(group.number());
    if (shard == null
        || replica == null
        || shard.start().isEmpty()
        || shard.epoch().rangeVersion() == ShardEpoch.FIRST.rangeVersion()) {
      return completedFuture(null);
    }
    return replica.propose(
        Command.of(new WriteBatch().deleteRange(Slice.EMPTY, slice(shard.start()))));
  }

  /** A failure that repeats may last, so it is logged once and waits for a regular tick. */
  private void failed(Proposal proposal, String why) {
    if (!why.equals(failures.put(proposal, why))) {
      LOG.info("group {}: {} will be tried again: {}", proposal.group(), proposal.change(), why);
      tickSoon.run();
    }
  }

  /** The split that the map plans for a shard. */
  private static Split split(Shard shard) {
    Shard.Split planned = Objects.requireNonNull(shard.split());
    return new Split(planned.newShardId(), slice(planned.at()), end(shard));
  }

  private static Slice end(Shard shard) {
    return slice(Objects.requireNonNullElse(shard.end(), Limits.BEHIND_ALL_KEYS));
  }

  private static Slice slice(ByteString key) {
    return Slice.wrap(key.toByteArray());
  }
}
