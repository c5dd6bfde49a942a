package io.silkkv.node.member;

import io.silkkv.engine.api.Slice;
import io.silkkv.node.shard.Replica;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.ShardSpec;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardEpoch;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the replicas that the shard map gives this node, and removes those that it does not give it
 * any more. Removing needs a map that was read from the meta shard since this process started: a
 * copy on disk may be from before the replica was added. Confined to its thread, except {@link
 * #mayEnd}.
 */
public final class ReplicaKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaKeeper.class);

  /** Half a minute of calls of {@link #mayEnd}, for a node that starts to read the map. */
  static final int LOOKS_WITHOUT_MAP = 300;

  /** What can be done to the replicas of this node. */
  public interface Replicas {
    /** Opens a replica; does nothing when it is open. */
    void open(ShardSpec spec);

    /** Tells Raft where peers are, before a log tells where they once were. */
    void introduce(List<PeerSpec> peers);

    /** Whether this node has data of a shard, open or not. */
    boolean hasData(long shardId);

    /** Deletes a replica with its log. */
    void remove(Shard shard);
  }

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory open;
  private final Replicas replicas;
  private final Runnable refreshMap;

  /** Such calls so far, by shard. */
  private final Map<Long, Integer> looks = new ConcurrentHashMap<>();

  /**
   * @param peerId this node's Raft peer id
   * @param open what is open now
   * @param refreshMap reads the map again soon
   */
  public ReplicaKeeper(
      String peerId,
      ShardMapHolder maps,
      ReplicaDirectory open,
      Replicas replicas,
      Runnable refreshMap) {
    this.peerId = peerId;
    this.maps = maps;
    this.open = open;
    this.replicas = replicas;
    this.refreshMap = refreshMap;
  }

  /** Opens what is missing and removes what is not wanted. */
  public void follow() {
    ShardMap map = maps.map();
    openAll(map, spec -> attempt("open", spec.shardId(), () -> replicas.open(spec)));
    if (maps.readSinceStart()) {
      for (Replica replica : open.replicas()) {
        Shard shard = map.byId(replica.shardId());
        if (shard != null && shard.replicaOf(peerId) == null) {
          LOG.info("shard {} has no replica on this node any more: removing it", shard.shardId());
          attempt("remove", shard.shardId(), () -> replicas.remove(shard));
        }
      }
    }
  }

  /**
   * Opens this node's replicas of a map; those that are open stay as they are. A new shard is
   * opened before the map has it, as soon as the shard that it was a part of has given it its data
   * here: the map routes to it when it has a leader.
   */
  public void openAll(ShardMap map, Consumer<ShardSpec> opening) {
    for (Shard shard : map.all()) {
      ReplicaRef own = shard.replicaOf(peerId);
      if (own == null) {
        continue;
      }
      if (open.replica(shard.shardId()) == null) {
        if (own.role() == ReplicaRef.Role.LEARNER) {
          replicas.introduce(voters(map, shard));
        }
        boolean empty = wasSplitOff(shard) && !replicas.hasData(shard.shardId());
        if (!empty) {
          opening.accept(new ShardSpec(shard.shardId(), shard.groupId(), peers(map, shard, own)));
        } else if (own.role() == ReplicaRef.Role.LEARNER || !comesFromNeighbour(map, shard)) {
          // What the others have must not be outvoted by replicas without it: the leader adds it.
          opening.accept(new ShardSpec(shard.shardId(), shard.groupId(), List.of()));
        }
      }
      Shard.Split split = shard.split();
      if (split != null
          && open.replica(split.newShardId()) == null
          && replicas.hasData(split.newShardId())) {
        UUID groupId = ShardMap.groupId(map.clusterId(), split.newShardId());
        opening.accept(new ShardSpec(split.newShardId(), groupId, peers(map, shard, own)));
      }
    }
  }

  /**
   * This node's voters that must have files here. One that comes from a split may lack them because
   * the node missed the split, but then the node has data of some other shard.
   */
  public List<ShardSpec> expected(ShardMap map) {
    boolean blank = map.all().stream().noneMatch(shard -> replicas.hasData(shard.shardId()));
    return map.all().stream()
        .filter(shard -> blank || shard.start().isEmpty() || !wasSplitOff(shard))
        .map(shard -> new ShardSpec(shard.shardId(), shard.groupId(), voters(map, shard)))
        .filter(spec -> spec.peers().stream().anyMatch(peer -> peer.peerId().equals(peerId)))
        .toList();
  }

  /** Whether a shard may have begun with data of another one. */
  private static boolean wasSplitOff(Shard shard) {
    return shard.epoch().rangeVersion() > ShardEpoch.FIRST.rangeVersion();
  }

  /** Whether the replica here that is to give a shard its data has not come so far in its log. */
  private boolean comesFromNeighbour(ShardMap map, Shard shard) {
    Replica neighbour =
        shard.start().isEmpty() ? null : open.replica(map.findBefore(shard.start()).shardId());
    if (neighbour == null) {
      return false;
    }
    Slice end = neighbour.end();
    return end == null || end.compareTo(Slice.wrap(shard.start().toByteArray())) > 0;
  }

  /** Whoever is being added starts without members: the leader tells it who they are. */
  private static List<PeerSpec> peers(ShardMap map, Shard shard, ReplicaRef own) {
    return own.role() == ReplicaRef.Role.LEARNER ? List.of() : voters(map, shard);
  }

  private static List<PeerSpec> voters(ShardMap map, Shard shard) {
    return shard.replicas().stream()
        .filter(replica -> replica.role() != ReplicaRef.Role.LEARNER)
        .map(replica -> new PeerSpec(replica.peerId(), map.node(replica.nodeId()).raftAddress()))
        .toList();
  }

  /** The next round tries again. */
  private static void attempt(String what, long shardId, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOG.error("cannot {} the replica of shard {}", what, shardId, e);
    }
  }

  /** Whether it is no surprise that Raft has closed the group of a shard on this node. */
  public boolean mayEnd(long shardId) {
    Shard shard = maps.map().byId(shardId);
    ReplicaRef own = shard == null ? null : shard.replicaOf(peerId);
    boolean expected = shard != null && (own == null || own.role() == ReplicaRef.Role.LEAVING);
    if (!expected) {
      refreshMap.run();
    }
    // A node that was removed while it was down hears so from Raft first.
    return expected
        || (!maps.readSinceStart() && looks.merge(shardId, 1, Integer::sum) <= LOOKS_WITHOUT_MAP);
  }
}
