package io.silkkv.raftsm.repair;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.group.Roster;
import io.silkkv.raftsm.transfer.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What replicas fetch from each other: the border to the network. Calls without a future block. */
public interface PeerCopies {
  /** A peer's roster that reaches an index; null when its release knows solo groups only. */
  @Nullable Roster roster(long group, String peerId, long minIndex) throws IOException;

  /** Empty when the peer's release does not tell; fails when it does not answer. */
  CompletableFuture<Optional<Progress>> progress(long group, String peerId);

  /**
   * Fetches a checkpoint into a directory. What an interrupted fetch left there is used again where
   * it still fits.
   *
   * @param minIndex on the shard's clock
   * @param urgent whether the shard has lost redundancy
   * @return its position, once every file is complete and durable
   */
  LogPosition shard(long shardId, String peerId, long minIndex, Path incoming, boolean urgent)
      throws IOException, InterruptedException;
}
