package io.silkkv.raftsm.prepare;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.shard.EarlyMerge;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Flushes and trims the parents of a merge, and opens their {@link EarlyMerge}. The trim spares a
 * merge from rewriting what a split has left in their SST files.
 *
 * @param claims its own, so that the group's snapshots and repairs do not see the child
 */
record MergePreparation(
    ShardSetChange.Merge merge, GroupState state, ShardStores.Claims claims, Executor executor)
    implements Preparation {
  @Override
  public long newShardId() {
    return merge.newShardId();
  }

  @Override
  public boolean isAhead() {
    return state.shardSet().served(merge.left()) != null
        && state.shardSet().served(merge.right()) != null;
  }

  @Override
  public CompletableFuture<?> start() {
    return CompletableFuture.allOf(
            trim(merge.left(), merge.start(), merge.at()),
            trim(merge.right(), merge.at(), merge.end()))
        .thenCompose(trimmed -> flushParents())
        .thenRunAsync(this::openChild, executor);
  }

  private CompletableFuture<?> trim(long shardId, Slice start, Slice end) {
    return on(shardId, store -> store.flushes().flush())
        .thenCompose(flushed -> on(shardId, store -> store.engine().trim(start, end)));
  }

  private void openChild() {
    try {
      if (!state.isClosed() && isAhead()) {
        claims
            .get(newShardId())
            .earlyMerge()
            .open(
                part(merge.left(), merge.start(), merge.at()),
                part(merge.right(), merge.at(), merge.end()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private EarlyMerge.Part part(long shardId, Slice start, Slice end) {
    return new EarlyMerge.Part(
        Objects.requireNonNull(state.stores().find(shardId), "a parent has left"), start, end);
  }

  /** Writes have gone on meanwhile, and a merge of files must flush whatever is in memory. */
  @Override
  public CompletableFuture<?> finish() {
    ReplicaStore child = claims.find(newShardId());
    return child != null && child.earlyMerge().isOpen()
        ? CompletableFuture.allOf()
        : flushParents();
  }

  private CompletableFuture<?> flushParents() {
    return CompletableFuture.allOf(
        on(merge.left(), store -> store.flushes().flush()),
        on(merge.right(), store -> store.flushes().flush()));
  }

  private CompletableFuture<?> on(long shardId, Function<ReplicaStore, CompletableFuture<?>> work) {
    ReplicaStore store = state.stores().find(shardId);
    return store == null
        ? CompletableFuture.allOf()
        : CompletableFuture.completedFuture(store)
            .thenComposeAsync(each -> work.apply(each), executor);
  }

  @Override
  public void close() {
    claims.close();
  }
}
