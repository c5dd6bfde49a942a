package io.silkkv.raftsm.repair;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.group.ShardSet;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.transfer.RemoteCheckpoint;
import io.silkkv.raftsm.transfer.ReplicaProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Fetches checkpoints, shard sets and progress from peers. Calls without a future block. */
public interface PeerCopies {
  /** A peer's shard set that reaches an index. */
  ShardSet shardSet(long group, String peerId, long minIndex) throws IOException;

  /** Fails when the peer does not answer. */
  CompletableFuture<ReplicaProgress> progress(long group, String peerId);

  /**
   * Fetches a checkpoint into a directory. What an interrupted fetch left there is used again where
   * it still fits.
   *
   * @param minIndex a shard position
   * @param urgent whether the shard has lost redundancy
   * @return its position, once every file is complete and durable
   */
  LogPosition shard(long shardId, String peerId, long minIndex, Path incoming, boolean urgent)
      throws IOException, InterruptedException;

  /** Pins a checkpoint that may be damaged. It reaches an index if the peer can flush that far. */
  RemoteCheckpoint borrow(long shardId, String peerId, long minIndex) throws IOException;

  /** Tells a peer that one of its files arrived corrupt. Never waits. */
  void suspect(long shardId, String peerId, String name);

  /** Verifies a fetched checkpoint. Its source learns of damage, so that it is repaired too. */
  default void verify(ReplicaStore store, String peerId, Path received) throws IOException {
    try {
      store.checkpoints().verify(received);
    } catch (CorruptionException e) {
      suspect(store.shardId(), peerId, String.valueOf(Path.of(e.file()).getFileName()));
      throw e;
    }
  }
}
