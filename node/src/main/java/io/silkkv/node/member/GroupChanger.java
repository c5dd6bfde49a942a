package io.silkkv.node.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.node.shard.Replica;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.GroupMembers;
import io.silkkv.raftsm.PeerSpec;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the Raft groups that this node leads follow the shard map. Before anything is changed the
 * map is read again, linearizably: an old map in the hands of a new leader would undo what the last
 * leader did. The change itself is a compare-and-set of the voters.
 *
 * <p>A step adds one learner whose node is up, so a dead one holds up no other. Leaving voters go
 * with the last learner, or after it where fewer than two others would remain: Ratis does not
 * replace half of a group at once. Thread-safe.
 */
public final class GroupChanger {
  private static final Logger LOG = LoggerFactory.getLogger(GroupChanger.class);

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final Peers peers;
  private final Supplier<CompletableFuture<Optional<ByteString>>> readMap;

  /** Shards of which a change is under way. */
  private final Set<Long> busy = ConcurrentHashMap.newKeySet();

  /** What Raft works on now, by shard. */
  private final Map<Long, Step> steps = new ConcurrentHashMap<>();

  private record Step(Set<String> wanted, CompletableFuture<Void> change) {}

  /**
   * @param peerId this node's Raft peer id
   * @param readMap reads the map from the meta shard, linearizably
   */
  public GroupChanger(
      String peerId,
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      Peers peers,
      Supplier<CompletableFuture<Optional<ByteString>>> readMap) {
    this.peerId = peerId;
    this.maps = maps;
    this.replicas = replicas;
    this.peers = peers;
    this.readMap = readMap;
  }

  /** Begins what is to be changed and gives up what is not wanted. Call it every second or so. */
  public void tick() {
    if (!maps.confirmed()) {
      return;
    }
    for (Replica replica : replicas.replicas()) {
      Step step = steps.get(replica.shardId());
      Shard shard = maps.map().byId(replica.shardId());
      if (shard == null) {
        continue;
      }
      if (step != null
          && (shard.withdrawing() || !step.wanted().equals(Membership.wanted(shard)))) {
        step.change().cancel(false);
      }
      if (replica.leads() && isDue(shard, replica.members()) && busy.add(replica.shardId())) {
        begin(replica);
      }
    }
  }

  private static boolean isDue(Shard shard, GroupMembers members) {
    return members.settled()
        && (shard.withdrawing() || !members.voters().equals(Membership.wanted(shard)));
  }

  private void begin(Replica replica) {
    long term = replica.state().term();
    var unused =
        readMap
            .get()
            .thenCompose(found -> follow(replica, term, parse(found.orElseThrow())))
            .whenComplete(
                (done, failure) -> {
                  steps.remove(replica.shardId());
                  busy.remove(replica.shardId());
                  if (failure != null) {
                    LOG.info(
                        "shard {}: not changed yet, will be tried again: {}",
                        replica.shardId(),
                        String.valueOf(failure.getMessage()));
                  }
                });
  }

  private CompletableFuture<Void> follow(Replica replica, long term, ShardMap map) {
    maps.update(map);
    Shard shard = map.byId(replica.shardId());
    if (shard == null) {
      return done();
    }
    if (shard.withdrawing()) {
      // Past the barrier no earlier leader can commit a change, and a later one reads this map or a
      // newer one.
      return replica
          .readBarrier()
          .thenRun(
              () -> {
                if (mayAct(replica, term, shard)) {
                  maps.halted(shard.shardId(), map.version());
                }
              });
    }
    Set<String> voters = replica.members().voters();
    List<NodeInfo> missing =
        shard.staying().stream()
            .filter(r -> !voters.contains(r.peerId()))
            .map(r -> map.node(r.nodeId()))
            .toList();
    return Census.take(peers, missing)
        .thenCompose(
            census ->
                mayAct(replica, term, shard)
                    ? step(replica, map, shard, newcomer(map, shard, census))
                    : done());
  }

  /** A map that was read in another term may be older than what a leader in between acted on. */
  private static boolean mayAct(Replica replica, long term, Shard shard) {
    return replica.leads() && replica.state().term() == term && isDue(shard, replica.members());
  }

  /** The newest that is ready to receive, because a repair may be queued behind a stuck change. */
  private static @Nullable String newcomer(ShardMap map, Shard shard, Census census) {
    // A node with an older map may be about to delete the replica of an earlier, withdrawn add.
    Set<String> informed = census.nodes(status -> status.getShardMapVersion() >= map.version());
    String newest = null;
    for (ReplicaRef each : shard.staying()) {
      if (informed.contains(each.nodeId())
          && census.replica(each.nodeId(), shard.shardId()) != null) {
        newest = each.peerId();
      }
    }
    return newest;
  }

  private CompletableFuture<Void> step(
      Replica replica, ShardMap map, Shard shard, @Nullable String newcomer) {
    Set<String> now = replica.members().voters();
    Set<String> wanted = Membership.wanted(shard);
    if (newcomer == null && !now.containsAll(wanted)) {
      return done();
    }
    Set<String> next = nextVoters(shard, now, newcomer);
    List<String> successors = replica.successors().stream().filter(next::contains).toList();
    int alive = successors.size() + (next.contains(peerId) ? 1 : 0) + (newcomer == null ? 0 : 1);
    if (2 * alive <= next.size()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("only " + alive + " of the voters " + next + " would answer"));
    }
    if (!next.contains(peerId)) {
      // The next leader removes this one.
      return replica.transferLeadership(successors.get(0));
    }
    List<PeerSpec> voters =
        shard.replicas().stream()
            .filter(r -> next.contains(r.peerId()))
            .map(r -> new PeerSpec(r.peerId(), map.node(r.nodeId()).raftAddress()))
            .toList();
    LOG.info("shard {}: changing the voters from {} to {}", shard.shardId(), now, next);
    CompletableFuture<Void> change = replica.changeMembers(now, voters);
    steps.put(shard.shardId(), new Step(wanted, change));
    return change;
  }

  private static Set<String> nextVoters(Shard shard, Set<String> now, @Nullable String newcomer) {
    Set<String> wanted = Membership.wanted(shard);
    if (newcomer == null) {
      return wanted;
    }
    Set<String> grown = new HashSet<>(now);
    // Those that the map does not name have lost their disks.
    grown.removeIf(voter -> shard.replicaOf(voter) == null);
    grown.add(newcomer);
    return grown.containsAll(wanted) && wanted.size() > 2 ? wanted : grown;
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  private static ShardMap parse(ByteString bytes) {
    try {
      return ShardMap.fromProto(io.silkkv.v1.ShardMap.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the shard map in the meta shard cannot be read", e);
    }
  }
}
