package io.silkkv.raftsm.repair;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.group.Roster;
import io.silkkv.raftsm.transfer.CheckpointFetcher;
import io.silkkv.raftsm.transfer.Progress;
import io.silkkv.raftsm.transfer.RemoteCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Copies that come through the transfer service of other nodes. */
public record FetchedCopies(CheckpointFetcher fetcher) implements PeerCopies {
  @Override
  public @Nullable Roster roster(long group, String peerId, long minIndex) throws IOException {
    byte[] bytes = fetcher.roster(group, peerId, minIndex);
    return bytes == null ? null : Roster.decode(group, bytes);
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
  public CompletableFuture<Optional<Progress>> progress(long group, String peerId) {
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
