package io.silkkv.node;

import io.silkkv.node.shard.Group;
import io.silkkv.raftsm.GroupMembers;
import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.ReplicaState;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.WriteLanes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A group of the Raft server, in the shape that the node asks for. */
record GroupView(ShardReplica group) implements Group {
  @Override
  public long number() {
    return group.shardId();
  }

  @Override
  public boolean leads() {
    return group.leads();
  }

  @Override
  public @Nullable String leaderPeerId() {
    return group.leaderPeerId();
  }

  @Override
  public ReplicaState state() {
    return group.state();
  }

  @Override
  public WriteLanes lanes() {
    return group.lanes();
  }

  @Override
  public long loggedBytes() {
    return group.loggedBytes();
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return group.readBarrier();
  }

  @Override
  public CompletableFuture<Void> transferLeadership(String peerId) {
    return group.transferLeadership(peerId);
  }

  @Override
  public List<String> successors() {
    return group.successors();
  }

  @Override
  public GroupMembers members() {
    return group.members();
  }

  @Override
  public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
    return group.changeMembers(expected, voters);
  }

  @Override
  public void caughtUp() {
    group.caughtUp();
  }

  @Override
  public boolean founded() {
    return false;
  }

  @Override
  public List<Long> shards() {
    return List.of(number());
  }

  @Override
  public List<Long> held() {
    return shards();
  }

  @Override
  public boolean whole() {
    return true;
  }
}
