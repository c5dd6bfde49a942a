package io.silkkv.node.cluster.map;

import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.pulse.Liveness;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The groups and replicas of the Raft server. Shards that the map does not put on this node are
 * hidden: a new group or a learner begins with an empty shard of the group's number.
 */
public record ServerReplicas(ReplicaServer server, String peerId, ShardMapHolder maps)
    implements ReplicaDirectory {
  @Override
  public @Nullable Replica replica(long shardId) {
    ShardReplica found = server.replica(shardId);
    return found != null && isShown(found, peerId, maps.map()) ? found : null;
  }

  @Override
  public Collection<Replica> replicas() {
    ShardMap map = maps.map();
    return server.replicas().stream()
        .filter(replica -> isShown(replica, peerId, map))
        .sorted(Comparator.comparingLong(ShardReplica::shardId))
        .map(Replica.class::cast)
        .toList();
  }

  /** Asked ten times a second, so it only glances at the others. */
  @Override
  public Collection<Replica> withIntents() {
    List<Replica> found = new ArrayList<>();
    for (var replica : server.replicas()) {
      if (!replica.intents().isEmpty() && isShown(replica, peerId, maps.map())) {
        found.add(replica);
      }
    }
    return found;
  }

  /**
   * Raft may elect a peer that the map has dropped, as when its disk comes back. If that hid the
   * meta shard, nobody could read or change the map again.
   */
  static boolean isShown(Replica replica, String peerId, ShardMap map) {
    return map.keeps(peerId, replica.shardId())
        || (replica.shardId() == ShardMap.META_SHARD_ID && replica.leads());
  }

  @Override
  public @Nullable LocalGroup group(long number) {
    return server.group(number);
  }

  @Override
  public Collection<LocalGroup> groups() {
    List<LocalGroup> groups = new ArrayList<>(server.groups());
    groups.sort(Comparator.comparingLong(LocalGroup::number));
    return groups;
  }

  @Override
  public Liveness liveness(String otherPeerId) {
    return server.pulse().liveness(otherPeerId);
  }

  @Override
  public void expect(String otherPeerId) {
    server.pulse().expect(otherPeerId);
  }

  @Override
  public void onLiveness(Consumer<Liveness> listener) {
    server
        .pulse()
        .listen(
            new Pulse.Listener() {
              @Override
              public void changed(String otherPeerId, Liveness liveness) {
                listener.accept(liveness);
              }
            });
  }
}
