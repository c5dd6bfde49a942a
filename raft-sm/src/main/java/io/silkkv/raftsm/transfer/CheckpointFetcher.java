package io.silkkv.raftsm.transfer;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.transport.ReplicationMeter;
import io.silkkv.v1.GetProgressRequest;
import io.silkkv.v1.GetProgressResponse;
import io.silkkv.v1.GetRosterRequest;
import io.silkkv.v1.TransferGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Pulls checkpoints from other nodes. A stream that breaks or stalls is opened again at the offset
 * that was reached; a process that ended in the middle goes on with the first incomplete file, as
 * long as the other node still pins the same checkpoint. Files that are here already are not
 * fetched ({@link SpareTables}). A fetch for which the disk has no space does not begin, and one
 * that hits a full or broken disk leaves nothing behind: what it had is better fetched again than
 * kept where logs need the space. Thread-safe; two fetches must not share a directory.
 */
public final class CheckpointFetcher {
  private final FileSystem files;
  private final Function<String, ? extends Channel> channels;
  private final TransferOptions options;
  private final Executor executor;

  private final Fetch.Tools tools;

  /**
   * @param channels finds the node that holds a replica, by its peer id
   * @param executor runs fetches; each holds a thread until it ends or is interrupted
   * @param space bytes of the disk that checkpoints may fill now; must not wait
   */
  public CheckpointFetcher(
      FileSystem files,
      Function<String, ? extends Channel> channels,
      TransferOptions options,
      Executor executor,
      ReplicationMeter meter,
      LongSupplier space,
      Platform platform) {
    this.files = files;
    this.channels = channels;
    this.options = options;
    this.executor = executor;
    this.tools = new Fetch.Tools(meter, space, platform);
  }

  /**
   * Fetches a checkpoint of a shard into a directory.
   *
   * @param minIndex log index that the checkpoint must reach at least
   * @param incoming directory of this fetch alone; created when missing
   * @param urgent whether the shard has lost redundancy, as far as the receiver knows; the source
   *     may know better
   * @return completes when exactly the files of the checkpoint are in the directory, complete and
   *     durable; otherwise completes with a {@link TransferException} or an {@link IOException}
   */
  public CompletableFuture<LogPosition> fetch(
      long shardId, String fromPeerId, long minIndex, Path incoming, boolean urgent) {
    CompletableFuture<LogPosition> result = new CompletableFuture<>();
    try {
      executor.execute(() -> {
        try {
          Channel channel = channels.apply(fromPeerId);
          Fetch fetch = new Fetch(files, channel, options, urgent, tools);
          result.complete(fetch.run(shardId, fromPeerId, minIndex, incoming));
        } catch (IOException | RuntimeException e) {
          result.completeExceptionally(e);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          result.completeExceptionally(new TransferException("this node is stopping", e));
        } catch (Error e) {
          // Whoever asked waits for an answer, and would for ever.
          result.completeExceptionally(e);
          throw e;
        }
      });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(new TransferException("this node is stopping", e));
    }
    return result;
  }

  /** Pins a peer's checkpoint, which may be damaged or older than wanted. Blocks. */
  public RemoteCheckpoint borrow(long shardId, String fromPeerId, long minIndex) {
    return new Fetch(files, channels.apply(fromPeerId), options, true, tools)
        .borrow(shardId, fromPeerId, minIndex);
  }

  /**
   * Asks a peer to verify a file. If it does not, its scrub finds the damage later. Never waits.
   */
  public void suspect(long shardId, String peerId, String name) {
    new Fetch(files, channels.apply(peerId), options, true, tools).suspect(shardId, name);
  }

  /** The bytes of a peer's shard set. Blocks. */
  public byte[] shardSet(long group, String fromPeerId, long minIndex) throws IOException {
    try {
      return TransferGrpc.newBlockingStub(channels.apply(fromPeerId))
          .withDeadlineAfter(options.stallLimit().toNanos(), TimeUnit.NANOSECONDS)
          .getRoster(GetRosterRequest.newBuilder().setGroup(group).setMinIndex(minIndex).build())
          .getRoster()
          .toByteArray();
    } catch (StatusRuntimeException e) {

      throw new IOException(
          fromPeerId + " gives no shard set of group " + group + ": " + e.getStatus(), e);
    }
  }

  /** Fails when the peer does not answer in a second. */
  public CompletableFuture<ReplicaProgress> progress(long group, String peerId) {
    CompletableFuture<ReplicaProgress> result = new CompletableFuture<>();
    StreamObserver<GetProgressResponse> answer =
        new StreamObserver<>() {
          @Override
          public void onNext(GetProgressResponse said) {
            result.complete(
                new ReplicaProgress(
                    said.getWholeIndex(),
                    said.getNeedsCopy(),
                    said.getFollowedIndex(),
                    said.getPrepares() ? said.getPreparedList() : null));
          }

          @Override
          public void onError(Throwable failure) {
            result.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {
            result.completeExceptionally(new IOException(peerId + " sent no answer"));
          }
        };
    try {
      TransferGrpc.newStub(channels.apply(peerId))
          .withDeadlineAfter(1, TimeUnit.SECONDS)
          .getProgress(GetProgressRequest.newBuilder().setGroup(group).build(), answer);
    } catch (IllegalArgumentException | IllegalStateException unknownPeer) {
      result.completeExceptionally(unknownPeer);
    }
    return result;
  }
}
