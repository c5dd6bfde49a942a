package io.silkkv.node.serve.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.node.cluster.map.MetaStore;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.group.LossTerms;
import io.silkkv.raftsm.host.AcceptedLosses;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.transfer.PinnedFiles;
import io.silkkv.v1.AddMarkerResponse;
import io.silkkv.v1.BackupGrpc;
import io.silkkv.v1.DescribeCutRequest;
import io.silkkv.v1.DescribeCutResponse;
import io.silkkv.v1.DigestImageFileRequest;
import io.silkkv.v1.DigestImageFileResponse;
import io.silkkv.v1.DropCutRequest;
import io.silkkv.v1.DropCutResponse;
import io.silkkv.v1.ExportImageRequest;
import io.silkkv.v1.ExportImageResponse;
import io.silkkv.v1.GetContinuityRequest;
import io.silkkv.v1.GetContinuityResponse;
import io.silkkv.v1.GetMarkersRequest;
import io.silkkv.v1.GetMarkersResponse;
import io.silkkv.v1.HoldWritesRequest;
import io.silkkv.v1.HoldWritesResponse;
import io.silkkv.v1.MarkCutRequest;
import io.silkkv.v1.MarkCutResponse;
import io.silkkv.v1.PinCutRequest;
import io.silkkv.v1.PinCutResponse;
import io.silkkv.v1.PlacedMarker;
import io.silkkv.v1.ReadImageFileRequest;
import io.silkkv.v1.ReadImageFileResponse;
import io.silkkv.v1.ReleaseWritesRequest;
import io.silkkv.v1.ReleaseWritesResponse;
import io.silkkv.v1.RenewCutRequest;
import io.silkkv.v1.RenewCutResponse;
import io.silkkv.v1.ShardAtCut;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code silkkv.v1.Backup}. File I/O runs on threads of its own, because it waits for the
 * I/O scheduler, and held writes must not wait behind it. Thread-safe.
 */
public final class BackupService extends BackupGrpc.BackupImplBase implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupService.class);

  /** Below the default deadline of clients. */
  private static final int MAX_HOLD_MILLIS = 4_000;

  private static final int MAX_READ_BYTES = 1 << 20;
  private static final int FILE_THREADS = 4;
  private static final int QUEUED_CALLS = 256;

  /**
   * Of each file thread. gRPC has copied a reply when it takes it, and an array for each reply
   * would cost a collection every second.
   */
  private static final ThreadLocal<byte[]> CHUNK =
      ThreadLocal.withInitial(() -> new byte[MAX_READ_BYTES]);

  private final UUID clusterId;
  private final LongSupplier nanoTime;
  private final BackupCuts cuts;
  private final Digests digests;
  private final ReplicaServer server;
  private final AcceptedLosses losses;
  private final DestinationMarkers markers;
  private final String processId = UUID.randomUUID().toString();

  /** Polls for marks while writes are held, so it must not wait behind other work. */
  private final ScheduledExecutorService timer;

  private final ExecutorService fileThreads;

  /**
   * Removes the images that an earlier process left.
   *
   * @param shards the directory of the shards; images are hard links below it
   * @param usableBytes free bytes of the disk beyond its reserve
   */
  public BackupService(
      UUID clusterId,
      ReplicaServer server,
      FileSystem files,
      Path shards,
      LongSupplier usableBytes,
      MetaStore meta,
      ControlLoop loop)
      throws IOException {
    Path images = shards.resolve("backups");
    PinnedFiles.removeAllIn(files, images);
    this.clusterId = clusterId;
    this.nanoTime = loop.nanoTime();
    this.timer = loop.platform().timer("silkkv-backup-timer");
    this.fileThreads = loop.platform().pool("silkkv-backup", FILE_THREADS, QUEUED_CALLS);
    this.digests = new Digests(files);
    this.server = server;
    this.losses = new AcceptedLosses(files, shards);
    this.markers = new DestinationMarkers(meta);
    this.cuts =
        new BackupCuts(
            id -> new BackupCut(server::replica, files, shard -> images.resolve(id + "." + shard)),
            usableBytes,
            nanoTime);
    loop.blocking("backups", Duration.ofSeconds(1), cuts::tick);
  }

  @Override
  public void hold(HoldWritesRequest request, StreamObserver<HoldWritesResponse> out) {
    answer(
        out,
        () -> {
          int millis = atMost("lease_millis", request.getLeaseMillis(), MAX_HOLD_MILLIS);
          join(request.getClusterId(), request.getCutId())
              .hold(request.getShardIdsList(), Duration.ofMillis(millis));
          return HoldWritesResponse.getDefaultInstance();
        });
  }

  @Override
  public void mark(MarkCutRequest request, StreamObserver<MarkCutResponse> out) {
    answer(
        out,
        () -> MarkCutResponse.newBuilder().putAllIndexes(cut(request.getCutId()).mark()).build());
  }

  @Override
  public void pin(PinCutRequest request, StreamObserver<PinCutResponse> out) {
    answerLater(
        out,
        () -> {
          int millis = atMost("wait_millis", request.getWaitMillis(), MAX_HOLD_MILLIS);
          long deadline = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
          BackupCut cut = join(request.getClusterId(), request.getCutId());
          var result = new CompletableFuture<PinCutResponse>();
          pinUntil(deadline, cut, new ArrayList<>(request.getShardsList()), result);
          return result;
        });
  }

  private void pinUntil(
      long deadline,
      BackupCut cut,
      List<PinCutRequest.Shard> behind,
      CompletableFuture<PinCutResponse> result) {
    try {
      behind.removeIf(cut::pin);
      if (behind.isEmpty() || nanoTime.getAsLong() - deadline >= 0) {
        PinCutResponse.Builder response = PinCutResponse.newBuilder();
        behind.forEach(shard -> response.addBehind(shard.getShardId()));
        result.complete(response.build());
      } else {
        var _ =
            timer.schedule(() -> pinUntil(deadline, cut, behind, result), 1, TimeUnit.MILLISECONDS);
      }
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  @Override
  public void release(ReleaseWritesRequest request, StreamObserver<ReleaseWritesResponse> out) {
    // The barrier may complete under a lock of Raft.
    answerLater(
        out,
        () ->
            cut(request.getCutId())
                .release()
                .thenApplyAsync(
                    held -> ReleaseWritesResponse.newBuilder().setExpired(!held).build(), timer));
  }

  @Override
  public void export(ExportImageRequest request, StreamObserver<ExportImageResponse> out) {
    answerFromFiles(
        out,
        () -> {
          ShardImage image = cut(request.getCutId()).image(request.getShardId());
          var response =
              ExportImageResponse.newBuilder()
                  .setSequence(image.sequence())
                  .setClockMillis(image.clock());
          image
              .export()
              .forEach((name, size) -> response.addFilesBuilder().setName(name).setSize(size));
          return response.build();
        });
  }

  @Override
  public void describe(DescribeCutRequest request, StreamObserver<DescribeCutResponse> out) {
    answerFromFiles(
        out,
        () -> {
          BackupCut cut = cut(request.getCutId());
          var response = DescribeCutResponse.newBuilder();
          long bytes = 0;
          for (int i = 0; i < request.getShardIdsCount() && bytes < MAX_READ_BYTES; i++) {
            ShardAtCut view = cut.image(request.getShardIds(i)).describe();
            response.addViews(view);
            bytes += view.getSerializedSize();
          }
          return response.build();
        });
  }

  @Override
  public void getContinuity(
      GetContinuityRequest request, StreamObserver<GetContinuityResponse> out) {
    answerFromFiles(
        out,
        () ->
            GetContinuityResponse.newBuilder()
                .setProcessId(processId)
                .addAllAcceptedLosses(losses.ids())
                .addAllAcceptedLosses(lossesOfGroups())
                .build());
  }

  private List<String> lossesOfGroups() {
    return server.groups().stream()
        .flatMap(group -> LossTerms.lastLoss(group.number(), group.term()).stream())
        .toList();
  }

  @Override
  public void getMarkers(GetMarkersRequest request, StreamObserver<GetMarkersResponse> out) {
    answerLater(
        out,
        () ->
            fromMeta(markers.at(request.getPlace()))
                .thenApply(known -> GetMarkersResponse.newBuilder().addAllMarkers(known).build()));
  }

  @Override
  public void addMarker(PlacedMarker request, StreamObserver<AddMarkerResponse> out) {
    answerLater(
        out,
        () ->
            fromMeta(markers.add(request))
                .thenApply(done -> AddMarkerResponse.getDefaultInstance()));
  }

  private static <R> CompletableFuture<R> fromMeta(CompletableFuture<R> work) {
    return work.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(
            Status.UNAVAILABLE
                .withDescription("the meta shard did not answer: " + failure.getMessage())
                .asRuntimeException()));
  }

  @Override
  public void digest(DigestImageFileRequest request, StreamObserver<DigestImageFileResponse> out) {
    Context call = Context.current();
    answerFromFiles(
        out,
        () -> {
          ShardImage image = cut(request.getCutId()).image(request.getShardId());
          try {
            String sha256 = digests.of(image.file(request.getName(), 0, 0), call::isCancelled);
            return DigestImageFileResponse.newBuilder().setSha256(sha256).build();
          } catch (CorruptionException e) {
            image.damaged(e);
            throw e;
          }
        });
  }

  @Override
  public void read(ReadImageFileRequest request, StreamObserver<ReadImageFileResponse> out) {
    answerFromFiles(
        out,
        () -> {
          int length = atMost("length", request.getLength(), MAX_READ_BYTES);
          ShardImage image = cut(request.getCutId()).image(request.getShardId());
          byte[] data = CHUNK.get();
          image.read(request.getName(), request.getOffset(), ByteBuffer.wrap(data, 0, length));
          return ReadImageFileResponse.newBuilder()
              .setData(UnsafeByteOperations.unsafeWrap(data, 0, length))
              .build();
        });
  }

  @Override
  public void renew(RenewCutRequest request, StreamObserver<RenewCutResponse> out) {
    answer(
        out,
        () -> {
          cuts.use(id(request.getCutId()));
          return RenewCutResponse.getDefaultInstance();
        });
  }

  @Override
  public void drop(DropCutRequest request, StreamObserver<DropCutResponse> out) {
    answerFromFiles(
        out,
        () -> {
          if (request.getShardId() == 0) {
            cuts.drop(id(request.getCutId()));
          } else {
            cut(request.getCutId()).drop(request.getShardId());
          }
          return DropCutResponse.getDefaultInstance();
        });
  }

  private BackupCut join(String cluster, String cutId) {
    if (!clusterId.toString().equals(cluster)) {
      throw new IllegalArgumentException(
          "cluster_id differs: this node belongs to cluster " + clusterId);
    }
    return cuts.join(id(cutId));
  }

  private BackupCut cut(String cutId) {
    return cuts.use(id(cutId));
  }

  private static UUID id(String cutId) {
    try {
      return UUID.fromString(cutId);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("cut_id must be a UUID", e);
    }
  }

  private static int atMost(String field, int value, int most) {
    if (Integer.compareUnsigned(value, most) > 0) {
      throw new IllegalArgumentException(
          field + " is " + Integer.toUnsignedString(value) + ", but must be at most " + most);
    }
    return value;
  }

  private <R> void answerFromFiles(StreamObserver<R> out, Callable<R> work) {
    try {
      fileThreads.execute(() -> answer(out, work));
    } catch (RejectedExecutionException e) {
      out.onError(status(e).asRuntimeException());
    }
  }

  private static <R> void answer(StreamObserver<R> out, Callable<R> work) {
    answerLater(out, () -> CompletableFuture.completedFuture(work.call()));
  }

  private static <R> void answerLater(StreamObserver<R> out, Callable<CompletableFuture<R>> work) {
    try {
      var _ =
          work.call()
              .whenComplete((response, failure) -> {
                if (failure == null) {
                  out.onNext(response);
                  out.onCompleted();
                } else {
                  out.onError(status(failure).asRuntimeException());
                }
              });
    } catch (Exception e) {
      out.onError(status(e).asRuntimeException());
    }
  }

  private static Status status(Throwable failure) {
    if (failure instanceof CompletionException && failure.getCause() != null) {
      return status(failure.getCause());
    } else if (failure instanceof StatusRuntimeException known) {
      return known.getStatus();
    } else if (failure instanceof CutLostException
        || failure instanceof ProposalException
        || failure instanceof EngineClosedException
        || failure instanceof InterruptedIOException) {
      return Status.ABORTED.withDescription(failure.getMessage());
    } else if (failure instanceof IllegalArgumentException) {
      return Status.INVALID_ARGUMENT.withDescription(failure.getMessage());
    } else if (failure instanceof RejectedExecutionException) {
      return Status.UNAVAILABLE.withDescription("this node stops, or too many backup calls wait");
    }
    LOG.warn("a call of a backup failed", failure);
    return failure instanceof CorruptionException
        ? Status.DATA_LOSS.withDescription(failure.getMessage())
        : Status.INTERNAL.withDescription(failure.toString());
  }

  /** Ends all cuts. Call it after the gRPC server has stopped, and before the engines do. */
  @Override
  public void close() {
    timer.shutdownNow();
    fileThreads.shutdown();
    cuts.close();
  }
}
