package io.silkkv.node;

import io.silkkv.node.member.ReplicaKeeper;
import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.ShardSpec;
import io.silkkv.router.Shard;
import java.util.List;

/** The replicas of the Raft server, as their keeper opens and removes them. */
record ServerReplicas(ReplicaServer server) implements ReplicaKeeper.Replicas {
  @Override
  public void open(ShardSpec spec) {
    ShardReplica unused = server.open(spec);
  }

  @Override
  public void introduce(List<PeerSpec> peers) {
    server.introduce(peers);
  }

  @Override
  public boolean hasData(long shardId) {
    return server.hasData(shardId);
  }

  @Override
  public void remove(Shard shard) {
    server.remove(shard.shardId(), shard.groupId());
  }
}
