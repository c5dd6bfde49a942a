package io.silkkv.raftsm.prepare;

import java.util.concurrent.CompletableFuture;

/**
 * What one replica does ahead of a split or merge. It only saves time: the entry has the same
 * outcome after a failed preparation, or without any. No method waits.
 */
sealed interface Preparation extends AutoCloseable permits SplitPreparation, MergePreparation {
  long newShardId();

  /** Whether this replica has the parents, and has not applied the change. */
  boolean isAhead();

  /** Starts the work of every replica. May be called again after it has failed. */
  CompletableFuture<?> start();

  /** Starts what the leader does last, right before it proposes. */
  CompletableFuture<?> finish();

  /** Releases the new shard's store, once {@link #start} has completed. */
  @Override
  void close();
}
