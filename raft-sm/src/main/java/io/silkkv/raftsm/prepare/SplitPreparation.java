package io.silkkv.raftsm.prepare;

import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.ShardSet;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Opens the early child of a split, and has it follow its parent.
 *
 * @param claims its own, so that the group's snapshots and repairs do not see the child
 */
record SplitPreparation(
    ShardSetChange.SplitShard divide,
    GroupState state,
    ShardStores.Claims claims,
    Executor executor)
    implements Preparation {
  @Override
  public long newShardId() {
    return divide.split().newShardId();
  }

  @Override
  public boolean isAhead() {
    ReplicaStore parent = state.stores().find(divide.shardId());
    return parent != null
        && parent.holds(divide.split().at())
        && state.shardSet().served(divide.shardId()) != null
        && state.shardSet().entry(newShardId()) == null;
  }

  @Override
  public CompletableFuture<?> start() {
    // The first flush may take seconds. The second leaves little log for the child to replay.
    return CompletableFuture.allOf()
        .thenComposeAsync(none -> parent().flushes().flush(), executor)
        .thenComposeAsync(
            flushed -> {
              ShardSet from = state.copy();
              return parent().flushes().flush().thenRunAsync(() -> openChild(from), executor);
            },
            executor);
  }

  private ReplicaStore parent() {
    return Objects.requireNonNull(state.stores().find(divide.shardId()), "the parent has left");
  }

  private void openChild(ShardSet from) {
    if (state.isClosed() || !isAhead()) {
      return;
    }
    ReplicaStore child = claims.get(newShardId());
    try {
      claims.newShards().prepareSplit(parent(), divide.split().at(), child);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    state.mirror(divide, child, from);
  }

  @Override
  public CompletableFuture<?> finish() {
    return CompletableFuture.allOf();
  }

  @Override
  public void close() {
    state.stopMirroring(newShardId());
    claims.close();
  }
}
