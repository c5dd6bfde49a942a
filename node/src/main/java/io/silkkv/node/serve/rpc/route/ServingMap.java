package io.silkkv.node.serve.rpc.route;

import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.raftsm.pulse.Liveness;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Group;
import io.silkkv.router.Merge;
import io.silkkv.router.Merging;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.Splitting;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * The map that calls are routed by: the stored one, in which the splits and merges that this node
 * has applied count as done. They only roll forward, so the stored map will say the same, and no
 * call has to wait for it. Its version means nothing. Thread-safe.
 */
public final class ServingMap {
  /** A planned split or merge. The replica of its new shard proves that it is committed. */
  private record Plan(long newShardId, UnaryOperator<ShardMap> done) {}

  private record State(ShardMap stored, ShardMap serving, List<Plan> open) {}

  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;

  /** Written under the lock. */
  private volatile State state;

  public ServingMap(ShardMapHolder maps, ReplicaDirectory replicas) {
    this.maps = maps;
    this.replicas = replicas;
    this.state = planned(maps.map());
  }

  ShardMap get() {
    State now = state;
    if (isOutdated(now)) {
      return advance();
    }
    for (Plan plan : now.open()) {
      if (isApplied(plan)) {
        return advance();
      }
    }
    return now.serving();
  }

  /** Whether a split, merge or handover may be why a shard does not serve here. */
  boolean inTransit(long shardId) {
    ShardMap stored = maps.map();
    Shard shard = stored.byId(shardId);
    Replica replica = replicas.replica(shardId);
    return shard == null
        || shard.split() != null
        || stored.merge(shardId) != null
        || stored.handover(shardId) != null
        || (replica != null && replica.group().number() != shard.groupNumber());
  }

  /** Whether enough voters of a shard live for an election, whose end this node will see. */
  boolean mayElect(long shardId) {
    Replica replica = replicas.replica(shardId);
    Shard shard = maps.map().byId(shardId);
    if (replica == null || shard == null) {
      return false;
    }
    int voters = 0;
    int lost = 0;
    for (ReplicaRef each : shard.replicas()) {
      if (each.role() != ReplicaRef.Role.LEARNER) {
        voters++;
        lost += replicas.liveness(each.peerId()) == Liveness.SUSPECT ? 1 : 0;
      }
    }
    // Without a loss no election is due. A node that has lost most is cut off itself.
    return lost > 0 && 2 * lost < voters;
  }

  private synchronized ShardMap advance() {
    State from = isOutdated(state) ? planned(maps.map()) : state;
    ShardMap serving = from.serving();
    List<Plan> open = new ArrayList<>();
    for (Plan plan : from.open()) {
      if (isApplied(plan)) {
        serving = plan.done().apply(serving);
      } else {
        open.add(plan);
      }
    }
    state = new State(from.stored(), serving, open);
    return serving;
  }

  /** Not by version: the first confirmed map may have that of the configured one. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isOutdated(State known) {
    return known.stored() != maps.map();
  }

  private boolean isApplied(Plan plan) {
    return replicas.replica(plan.newShardId()) != null;
  }

  private static State planned(ShardMap stored) {
    List<Plan> plans = new ArrayList<>();

    for (Group group : stored.groups()) {
      for (Shard shard : stored.dueSplits(group.number())) {
        long child = Objects.requireNonNull(shard.split()).newShardId();
        plans.add(new Plan(child, map -> Splitting.done(map, shard.shardId())));
      }
      for (Merge merge : stored.dueMerges(group.number())) {
        plans.add(new Plan(merge.newShardId(), map -> Merging.done(map, merge)));
      }
    }
    return new State(stored, stored, plans);
  }
}
