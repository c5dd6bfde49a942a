package io.silkkv.node.sim;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.node.backup.VotesFile;
import io.silkkv.node.sim.SimulatedNode.Running;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.ProposalException;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.sim.World;
import io.silkkv.raftsm.transaction.PinnedShard;
import io.silkkv.router.Shard;
import io.silkkv.v1.ImageVotes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The four rounds of a backup's cut, with a little time between any two steps. It ends without a
 * result at the first setback.
 */
public final class SimulatedCut {
  private static final Duration LEASE = Duration.ofMillis(500);

  private final SimulatedCluster cluster;
  private final World world;
  private final List<String> keys;
  private final Queue<BooleanSupplier> steps = new ArrayDeque<>();
  private final Map<GroupReplica, GroupReplica.Hold> holds = new LinkedHashMap<>();
  private final Map<Shard, Long> marks = new HashMap<>();
  private final Map<String, String> values = new HashMap<>();
  private final List<ImageVotes> votes = new ArrayList<>();

  private SimulatedCut(SimulatedCluster cluster, List<String> keys) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.keys = keys;
  }

  /**
   * @param taken gets what the engines have of the keys, and the votes of each shard
   */
  public static void make(
      SimulatedCluster cluster,
      List<String> keys,
      BiConsumer<Map<String, String>, List<ImageVotes>> taken) {
    SimulatedCut cut = new SimulatedCut(cluster, keys);
    Map<Shard, Running> leaders = new LinkedHashMap<>();
    for (Shard shard : cluster.map().shards()) {
      Optional<Running> leader =
          cluster.leaderOf(shard.groupNumber()).flatMap(SimulatedNode::running);
      if (leader.isEmpty()) {
        return;
      }
      leaders.put(shard, leader.get());
    }
    leaders.forEach((shard, up) -> cut.at(up, shard, cut::hold));
    leaders.forEach((shard, up) -> cut.at(up, shard, replica -> cut.mark(shard, replica)));
    leaders.keySet().forEach(shard -> cut.steps.add(() -> cut.pin(shard)));
    cut.next(() -> taken.accept(cut.values, cut.votes));
  }

  private void at(Running node, Shard shard, Predicate<ShardReplica> step) {
    steps.add(
        () -> {
          ShardReplica replica = node.server().replica(shard.shardId());
          return node.host().isAlive()
              && !node.host().isPaused()
              && replica != null
              && step.test(replica);
        });
  }

  private void next(Runnable taken) {
    try {
      if (steps.isEmpty()) {
        release(taken);
        return;
      } else if (steps.remove().getAsBoolean()) {
        world.after(world.between(0, 2), () -> next(taken));
        return;
      }
    } catch (ProposalException | EngineClosedException | CorruptionException setback) {
      world.note("a cut fails");
    }
    holds.values().forEach(GroupReplica.Hold::close);
  }

  private boolean hold(ShardReplica replica) {
    holds.computeIfAbsent(replica.group(), group -> group.hold(LEASE));
    return true;
  }

  private boolean mark(Shard shard, ShardReplica replica) {
    GroupReplica.Hold hold = holds.get(replica.group());
    if (hold != null) {
      marks.put(shard, hold.mark(shard.shardId()));
    }
    return hold != null;
  }

  private boolean pin(Shard shard) {
    List<ShardReplica> sources =
        cluster.running().stream()
            .filter(up -> !up.host().isPaused())
            .map(up -> up.server().replica(shard.shardId()))
            .filter(replica -> replica != null && replica.appliedIndex() >= marks.get(shard))
            .toList();
    if (sources.isEmpty()) {
      return false;
    }
    ShardReplica replica = world.any(sources);
    PinnedShard pinned = replica.pin();
    try (ReadView view = pinned.view()) {
      for (String key : keys) {
        VersionedValue found = view.get(Slice.utf8(key));
        if (found != null && shard.contains(ByteString.copyFromUtf8(key))) {
          values.put(key, found.value().toUtf8());
        }
      }
      votes.add(VotesFile.of(pinned.intents(), view));
    }
    Slice end = replica.end();
    return end == null
        || (shard.end() != null && end.compareTo(Slice.wrap(shard.end().toByteArray())) >= 0);
  }

  private void release(Runnable taken) {
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (GroupReplica.Hold hold : holds.values()) {
      all = all.thenCombine(hold.release(), Boolean::logicalAnd);
    }
    var unused =
        all.thenAccept(
            inForce -> {
              if (inForce) {
                world.note(
                    "a cut has "
                        + votes.stream().mapToInt(ImageVotes::getVotesCount).sum()
                        + " votes");
                world.after(Duration.ZERO, taken);
              }
            });
  }
}
