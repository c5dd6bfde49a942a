package io.silkkv.node.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.node.shard.Replica;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.GroupMembers;
import io.silkkv.raftsm.PeerSpec;
import io.silkkv.router.Membership;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the Raft groups that this node leads follow the shard map. Before anything is changed the
 * map is read again, linearizably: an old map in the hands of a new leader would undo what the last
 * leader did. The change itself is a compare-and-set of the voters. Thread-safe.
 */
public final class GroupChanger {
  private static final Logger LOG = LoggerFactory.getLogger(GroupChanger.class);

  private final String peerId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final Supplier<CompletableFuture<Optional<ByteString>>> readMap;

  /** Shards of which a change is under way. */
  private final Set<Long> busy = ConcurrentHashMap.newKeySet();

  /**
   * @param peerId this node's Raft peer id
   * @param readMap reads the map from the meta shard, linearizably
   */
  public GroupChanger(
      String peerId,
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      Supplier<CompletableFuture<Optional<ByteString>>> readMap) {
    this.peerId = peerId;
    this.maps = maps;
    this.replicas = replicas;
    this.readMap = readMap;
  }

  public GroupChanger(
      String peerId,
      ShardMapHolder maps,
      ReplicaDirectory replicas,
      Peers unusedPeers,
      Supplier<CompletableFuture<Optional<ByteString>>> readMap) {
    this(peerId, maps, replicas, readMap);
  }

  /** Begins what is to be changed and not under way. Call it every second or so. */
  public void tick() {
    if (!maps.confirmed()) {
      return;
    }
    for (Replica replica : replicas.replicas()) {
      if (replica.leads() && differs(maps.map(), replica) && busy.add(replica.shardId())) {
        begin(replica);
      }
    }
  }

  private static boolean differs(ShardMap map, Replica replica) {
    Shard shard = map.byId(replica.shardId());
    GroupMembers members = replica.members();
    return shard != null && members.settled() && !members.voters().equals(Membership.wanted(shard));
  }

  private void begin(Replica replica) {
    var unused =
        readMap
            .get()
            .thenCompose(found -> change(replica, found))
            .whenComplete(
                (done, failure) -> {
                  busy.remove(replica.shardId());
                  if (failure != null) {
                    LOG.info(
                        "shard {}: not changed yet, will be tried again: {}",
                        replica.shardId(),
                        String.valueOf(failure.getMessage()));
                  }
                });
  }

  private CompletableFuture<Void> change(Replica replica, Optional<ByteString> found) {
    ShardMap map = found.map(GroupChanger::parse).orElse(null);
    if (map == null || !replica.leads() || !differs(map, replica)) {
      return CompletableFuture.completedFuture(null);
    }
    maps.update(map);
    Shard shard = map.byId(replica.shardId());
    if (shard == null) {
      return CompletableFuture.completedFuture(null);
    }
    Set<String> now = replica.members().voters();
    Set<String> wanted = Membership.wanted(shard);
    if (!wanted.contains(peerId)) {
      return handOver(replica, wanted);
    }
    List<PeerSpec> voters = new ArrayList<>();
    shard
        .staying()
        .forEach(
            each -> voters.add(new PeerSpec(each.peerId(), map.node(each.nodeId()).raftAddress())));
    LOG.info("shard {}: changing the voters from {} to {}", shard.shardId(), now, wanted);
    return replica.changeMembers(now, voters);
  }

  /** A leader that is to be removed hands over first; the next leader removes it. */
  private static CompletableFuture<Void> handOver(Replica replica, Set<String> wanted) {
    for (String successor : replica.successors()) {
      if (wanted.contains(successor)) {
        return replica.transferLeadership(successor);
      }
    }
    return CompletableFuture.failedFuture(
        new IllegalStateException("no voter that stays can take over the lead"));
  }

  private static ShardMap parse(ByteString bytes) {
    try {
      return ShardMap.fromProto(io.silkkv.v1.ShardMap.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the shard map in the meta shard cannot be read", e);
    }
  }
}
