package io.silkkv.raftsm.repair;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.group.ShardSet;
import io.silkkv.raftsm.transfer.CheckpointFetcher;
import io.silkkv.raftsm.transfer.RemoteCheckpoint;
import io.silkkv.raftsm.transfer.ReplicaProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Copies that come through the transfer service of other nodes. */
public record FetchedCopies(CheckpointFetcher fetcher) implements PeerCopies {
  @Override
  public ShardSet shardSet(long group, String peerId, long minIndex) throws IOException {
    return ShardSet.decode(group, fetcher.shardSet(group, peerId, minIndex));
  }

  @Override
  public LogPosition shard(
      long shardId, String peerId, long minIndex, Path incoming, boolean urgent)
      throws IOException, InterruptedException {
    try {
      return fetcher.fetch(shardId, peerId, minIndex, incoming, urgent).get();
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e.getCause());
    }
  }

  @Override
  public CompletableFuture<ReplicaProgress> progress(long group, String peerId) {
    return fetcher.progress(group, peerId);
  }

  @Override
  public RemoteCheckpoint borrow(long shardId, String peerId, long minIndex) {
    return fetcher.borrow(shardId, peerId, minIndex);
  }

  @Override
  public void suspect(long shardId, String peerId, String name) {
    fetcher.suspect(shardId, peerId, name);
  }
}
