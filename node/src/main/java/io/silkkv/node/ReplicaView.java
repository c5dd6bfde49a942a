package io.silkkv.node;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.node.shard.Group;
import io.silkkv.node.shard.Replica;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.GroupMembers;
import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.ReplicaState;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.WriteLanes;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.read.FollowerReads;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A replica of the Raft server, in the shape that the request path asks for. */
record ReplicaView(ShardReplica replica) implements Replica {
  /** All replicas of a server in that shape. */
  static ReplicaDirectory directory(ReplicaServer server) {
    return new ReplicaDirectory() {
      @Override
      public @Nullable Replica replica(long shardId) {
        ShardReplica found = server.replica(shardId);
        return found == null ? null : new ReplicaView(found);
      }

      @Override
      public Collection<Replica> replicas() {
        return server.replicas().stream()
            .sorted(Comparator.comparingLong(ShardReplica::shardId))
            .<Replica>map(ReplicaView::new)
            .toList();
      }
    };
  }

  @Override
  public long shardId() {
    return replica.shardId();
  }

  @Override
  public Group group() {
    return new GroupView(replica);
  }

  @Override
  public boolean leads() {
    return replica.leads();
  }

  @Override
  public @Nullable String leaderPeerId() {
    return replica.leaderPeerId();
  }

  @Override
  public boolean canReadNow() {
    return replica.canReadNow();
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return replica.readBarrier();
  }

  @Override
  public long appliedIndex() {
    return replica.appliedIndex();
  }

  @Override
  public long loggedBytes() {
    return replica.loggedBytes();
  }

  @Override
  public void tellCommitted() {
    replica.tellCommitted();
  }

  @Override
  public FollowerReads reads() {
    return replica.reads();
  }

  @Override
  public boolean fresherThan(Duration maxAge) {
    return replica.fresherThan(maxAge);
  }

  @Override
  public CompletableFuture<CommandResult> propose(Command command) {
    return replica.propose(command);
  }

  @Override
  public StorageEngine engine() {
    return replica.engine();
  }

  @Override
  public @Nullable Slice end() {
    return replica.end();
  }

  @Override
  public CompletableFuture<CommandResult> split(Split split) {
    return replica.split(split);
  }

  @Override
  public WriteLanes lanes() {
    return replica.lanes();
  }

  @Override
  public ReplicaState state() {
    return replica.state();
  }

  @Override
  public CompletableFuture<Void> transferLeadership(String peerId) {
    return replica.transferLeadership(peerId);
  }

  @Override
  public List<String> successors() {
    return replica.successors();
  }

  @Override
  public GroupMembers members() {
    return replica.members();
  }

  @Override
  public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
    return replica.changeMembers(expected, voters);
  }

  @Override
  public void caughtUp() {
    replica.caughtUp();
  }

  @Override
  public void damaged(CorruptionException cause) {
    replica.damaged(cause);
  }

  @Override
  public CompletableFuture<LogPosition> flush() {
    return replica.flush();
  }
}
