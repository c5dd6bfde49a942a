package io.silkkv.node;

import io.silkkv.node.shard.Group;
import io.silkkv.raftsm.GroupMembers;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.ReleasedShard;
import io.silkkv.raftsm.ReplicaState;
import io.silkkv.raftsm.WriteLanes;
import io.silkkv.raftsm.command.RosterChange;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A group of the Raft server, in the shape that the node asks for. */
record GroupView(GroupReplica group) implements Group {
  @Override
  public long number() {
    return group.number();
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
    return group.founded();
  }

  @Override
  public List<Long> shards() {
    return group.shards();
  }

  @Override
  public List<Long> held() {
    return group.held();
  }

  @Override
  public boolean whole() {
    return group.whole();
  }

  @Override
  public List<ReleasedShard> released() {
    return group.released();
  }

  @Override
  public CompletableFuture<Boolean> change(long mapVersion, RosterChange change) {
    return group.change(mapVersion, change);
  }
}
