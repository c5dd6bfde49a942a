package io.silkkv.node;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.node.shard.Group;
import io.silkkv.node.shard.Replica;
import io.silkkv.raftsm.ReplicaState;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.read.FollowerReads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A replica of the Raft server, in the shape that the request path asks for. */
record ReplicaView(ShardReplica replica) implements Replica {
  @Override
  public long shardId() {
    return replica.shardId();
  }

  @Override
  public Group group() {
    return new GroupView(replica.group());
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
  public long clockMillis() {
    return replica.clockMillis();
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
  public ReplicaState state() {
    return replica.state();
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
