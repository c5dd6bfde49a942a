package io.silkkv.node.cluster.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.node.cluster.leader.LeaderTransfer;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Replicated;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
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
 * replace half of a group at once. In a founded group they always go after it, because a voter can
 * have the log and still lack shards. Thread-safe.
 */
public final class GroupChanger {
  private static final Logger LOG = LoggerFactory.getLogger(GroupChanger.class);

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final Peers peers;
  private final LeaderTransfer successors;
  private final Supplier<CompletableFuture<Optional<ByteString>>> readMap;

  /** Groups of which a change is under way. */
  private final Set<Long> busy = ConcurrentHashMap.newKeySet();

  /** What Raft works on now, by group. */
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
      LeaderTransfer successors,
      Supplier<CompletableFuture<Optional<ByteString>>> readMap) {
    this.peerId = peerId;
    this.maps = maps;
    this.replicas = replicas;
    this.peers = peers;
    this.successors = successors;
    this.readMap = readMap;
  }

  /** Begins what is to be changed and gives up what is not wanted. Call it every second or so. */
  public void tick() {
    if (!maps.usable()) {
      return;
    }
    for (LocalGroup group : replicas.groups()) {
      Step step = steps.get(group.number());
      Replicated planned = maps.map().group(group.number());
      if (planned == null) {
        continue;
      }
      if (step != null && (planned.withdrawing() || !step.wanted().equals(planned.wanted()))) {
        step.change().cancel(false);
      }
      if (group.leads() && isDue(planned, group.members()) && busy.add(group.number())) {
        begin(group);
      }
    }
  }

  private static boolean isDue(Replicated planned, GroupMembers members) {
    return members.settled()
        && (planned.withdrawing() || !members.voters().equals(planned.wanted()));
  }

  private void begin(LocalGroup group) {
    long term = group.state().term();
    var _ =
        readMap
            .get()
            .thenCompose(found -> follow(group, term, parse(found.orElseThrow())))
            .whenComplete((done, failure) -> {
              steps.remove(group.number());
              busy.remove(group.number());
              if (failure != null) {
                LOG.info(
                    "group {}: not changed yet, will be tried again: {}",
                    group.number(),
                    String.valueOf(failure.getMessage()));
              }
            });
  }

  private CompletableFuture<Void> follow(LocalGroup group, long term, ShardMap map) {
    maps.update(map);
    Replicated planned = map.group(group.number());
    if (planned == null) {
      return done();
    }
    if (planned.withdrawing()) {
      // Past the barrier no earlier leader can commit a change, and a later one reads this map or a
      // newer one.
      return group
          .readBarrier()
          .thenRun(() -> {
            if (mayAct(group, term, planned)) {
              maps.halted(group.number(), map.version());
            }
          });
    }
    Set<String> voters = group.members().voters();
    // A silent node delays the status snapshot, so it is asked only when its answer counts.
    boolean removal = group.founded() && voters.containsAll(planned.wanted());
    List<String> answering = group.successors();
    List<NodeInfo> asked =
        planned.staying().stream()
            .filter(r ->
                removal
                    ? r.peerId().equals(peerId) || answering.contains(r.peerId())
                    : !voters.contains(r.peerId()))
            .map(r -> map.node(r.nodeId()))
            .toList();
    return StatusSnapshot.take(peers, asked)
        .thenCompose(snapshot -> {
          if (!mayAct(group, term, planned)
              || (removal && !canSpare(group, map, planned, snapshot))) {
            return done();
          }
          String nextLearner = removal ? null : nextLearner(group, map, planned, snapshot);
          return step(group, map, planned, nextLearner);
        });
  }

  /** Whether a majority of the staying replicas, and each new one that is up, has all shards. */
  private static boolean canSpare(
      LocalGroup group, ShardMap map, Replicated planned, StatusSnapshot snapshot) {
    if (planned.staying().size() == planned.replicas().size()) {
      // Those that go have lost their disks.
      return true;
    }
    List<Long> shards = map.shardsOf(group.number()).stream().map(Shard::shardId).toList();
    int whole = 0;
    for (ReplicaRef each : planned.staying()) {
      GroupStatus status = snapshot.group(each.nodeId(), group.number());
      if (status == null) {
        continue;
      }
      if (status.getWhole() && Set.copyOf(status.getHeldList()).containsAll(shards)) {
        whole++;
      } else if (each.role() == ReplicaRef.Role.LEARNER) {
        return false;
      }
    }
    return 2 * whole > planned.staying().size();
  }

  /** A map that was read in another term may be older than what a leader in between acted on. */
  private static boolean mayAct(LocalGroup group, long term, Replicated planned) {
    return group.leads() && group.term() == term && isDue(planned, group.members());
  }

  /** The newest that is ready to receive, because a repair may be queued behind a stuck change. */
  private static @Nullable String nextLearner(
      LocalGroup group, ShardMap map, Replicated planned, StatusSnapshot snapshot) {
    // A node with an older map may be about to delete the replica of an earlier, withdrawn add.
    Set<String> informed = snapshot.nodes(status -> status.getShardMapVersion() >= map.version());
    String newest = null;
    for (ReplicaRef each : planned.staying()) {
      if (informed.contains(each.nodeId()) && snapshot.runs(each.nodeId(), group.number())) {
        newest = each.peerId();
      }
    }
    return newest;
  }

  private CompletableFuture<Void> step(
      LocalGroup group, ShardMap map, Replicated planned, @Nullable String nextLearner) {
    Set<String> now = group.members().voters();
    Set<String> wanted = planned.wanted();
    if (nextLearner == null && !now.containsAll(wanted)) {
      return done();
    }
    Set<String> next = nextVoters(planned, now, nextLearner, group.founded());
    long answering = group.successors().stream().filter(next::contains).count();
    long alive = answering + (next.contains(peerId) ? 1 : 0) + (nextLearner == null ? 0 : 1);
    if (2 * alive <= next.size()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("only " + alive + " of the voters " + next + " would answer"));
    }
    if (!next.contains(peerId)) {
      // The next leader removes this one.
      return successors
          .handOver(group, (node, rank) -> next.contains(node.getPeerId()))
          .thenAccept(taken -> {});
    }
    List<PeerSpec> voters =
        planned.replicas().stream()
            .filter(r -> next.contains(r.peerId()))
            .map(r -> new PeerSpec(r.peerId(), map.node(r.nodeId()).raftAddress()))
            .toList();
    LOG.info("group {}: changing the voters from {} to {}", group.number(), now, next);
    CompletableFuture<Void> change = group.changeMembers(now, voters);
    steps.put(group.number(), new Step(wanted, change));
    return change;
  }

  private static Set<String> nextVoters(
      Replicated planned, Set<String> now, @Nullable String nextLearner, boolean founded) {
    Set<String> wanted = planned.wanted();
    if (nextLearner == null) {
      return wanted;
    }
    Set<String> grown = new HashSet<>(now);
    // Those that the map does not name have lost their disks.
    grown.removeIf(voter -> planned.replicaOf(voter) == null);
    grown.add(nextLearner);
    return !founded && grown.containsAll(wanted) && wanted.size() > 2 ? wanted : grown;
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
