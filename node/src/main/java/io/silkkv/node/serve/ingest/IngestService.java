package io.silkkv.node.serve.ingest;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.serve.transaction.LockQueue;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.shard.StagedTables;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.Applied;
import io.silkkv.v1.CommitTableRequest;
import io.silkkv.v1.CommitTableResponse;
import io.silkkv.v1.DiscardTableRequest;
import io.silkkv.v1.DiscardTableResponse;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetIngestLimitsRequest;
import io.silkkv.v1.GetIngestLimitsResponse;
import io.silkkv.v1.IngestGrpc;
import io.silkkv.v1.IngestTable;
import io.silkkv.v1.Reason;
import io.silkkv.v1.UploadTableRequest;
import io.silkkv.v1.UploadTableResponse;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code silkkv.v1.Ingest}. No call holds a gRPC thread while it waits. Thread-safe. */
public final class IngestService extends IngestGrpc.IngestImplBase implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IngestService.class);
  private static final int RETRY_MILLIS = 500;

  private final String peerId;
  private final ShardMapHolder maps;
  private final Limits limits;
  private final StagedTables staged;
  private final Uploads uploads;
  private final Commits commits;

  /**
   * @param noSpace why a shard takes no more data; empty when it does
   */
  public IngestService(
      String peerId,
      ReplicaServer server,
      ShardMapHolder maps,
      Limits limits,
      Function<Shard, String> noSpace,
      LockQueue locks,
      ControlLoop loop) {
    this.peerId = peerId;
    this.maps = maps;
    this.limits = limits;
    this.staged = server.staged();
    this.uploads = new Uploads(staged, limits, loop);
    this.commits = new Commits(server, maps, noSpace, locks);
  }

  @Override
  public void getLimits(
      GetIngestLimitsRequest request, StreamObserver<GetIngestLimitsResponse> out) {
    out.onNext(
        GetIngestLimitsResponse.newBuilder()
            .setKeyBytes(limits.keyBytes())
            .setValueBytes(limits.valueBytes())
            .setBatchBytes(limits.batchBytes())
            .build());
    out.onCompleted();
  }

  @Override
  public void upload(UploadTableRequest request, StreamObserver<UploadTableResponse> out) {
    answer(
        out,
        () ->
            uploads
                .receive(
                    UuidBytes.parse("id", request.getId()),
                    summary(request.getTable()),
                    request.getOffset(),
                    request.getChunk())
                .thenApply(state -> state.setPeerId(peerId).build()));
  }

  @Override
  public void commit(CommitTableRequest request, StreamObserver<CommitTableResponse> out) {
    answer(
        out,
        () ->
            commits.commit(
                request.getShardId(), ingest(request), Set.copyOf(request.getHolderPeerIdsList())));
  }

  @Override
  public void discard(DiscardTableRequest request, StreamObserver<DiscardTableResponse> out) {
    answer(
        out,
        () -> {
          staged.discard(UuidBytes.parse("id", request.getId()), summary(request.getTable()));
          return CompletableFuture.completedFuture(DiscardTableResponse.getDefaultInstance());
        });
  }

  @SuppressWarnings("NullAway") // It misses @Nullable on a nested type in another module.
  private static Ingest ingest(CommitTableRequest request) {
    CommitTableRequest.Range range = request.getClear();
    ByteString end = range.getEnd().isEmpty() ? Limits.BEHIND_ALL_KEYS : range.getEnd();
    if (KeyOrder.compare(range.getStart(), end) >= 0
        || Math.max(range.getStart().size(), end.size()) > Limits.BEHIND_ALL_KEYS.size()) {
      throw new IllegalArgumentException(
          "clear must start before it ends, and its bounds must be keys");
    }
    return new Ingest(
        UuidBytes.parse("id", request.getId()),
        request.hasTable() ? summary(request.getTable()) : null,
        request.hasClear() ? new WriteBatch.DeleteRange(slice(range.getStart()), slice(end)) : null,
        request.getVersionFloor());
  }

  private static TableSummary summary(IngestTable table) {
    if (Math.max(table.getFirstKey().size(), table.getLastKey().size()) > Limits.MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "a key may have " + Limits.MAX_KEY_BYTES + " bytes at most");
    }
    return new TableSummary(
        slice(table.getFirstKey()),
        slice(table.getLastKey()),
        table.getEntries(),
        table.getFileBytes(),
        table.getCrc32C());
  }

  private static Slice slice(ByteString bytes) {
    return Slice.wrap(bytes.toByteArray());
  }

  private <R> void answer(StreamObserver<R> out, Supplier<CompletableFuture<R>> work) {
    try {
      if (!maps.usable()) {
        throw KvErrors.toStatus(
            KvErrors.retryLater(
                Reason.STALE_EPOCH, RETRY_MILLIS, "this node has not read the shard map yet"));
      }
      var _ =
          work.get()
              .whenComplete((response, failure) -> {
                if (failure == null) {
                  out.onNext(response);
                  out.onCompleted();
                } else {
                  out.onError(KvErrors.toStatus(detail(failure)));
                }
              });
    } catch (RuntimeException e) {
      out.onError(KvErrors.toStatus(detail(e)));
    }
  }

  private static ErrorDetail detail(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof CompletionException && failure.getCause() != null) {
      return detail(failure.getCause());
    } else if (failure instanceof StatusRuntimeException) {
      return KvErrors.fromStatus(failure);
    } else if (failure instanceof IllegalArgumentException) {
      return KvErrors.refused(Reason.INVALID_ARGUMENT, message);
    } else if (failure instanceof RejectedExecutionException) {
      return KvErrors.refused(Reason.SHUTTING_DOWN, "the node is shutting down");
    } else if (failure instanceof StagedTables.FullException) {
      return KvErrors.retryLater(Reason.DISK_FULL, RETRY_MILLIS, message);
    } else if (failure instanceof ProposalException refusal) {
      return refusal.reason() == ProposalException.Reason.OVERLOADED
          ? KvErrors.retryLater(Reason.OVERLOADED, (int) refusal.retryAfterMillis(), message)
          : KvErrors.detail(
              Reason.UNAVAILABLE, refusal.maybeApplied() ? Applied.MAYBE : Applied.NEVER, message);
    }
    LOG.warn("An ingest call failed", failure);
    return KvErrors.detail(
        Reason.INTERNAL, Applied.MAYBE, "ingest failed on this node; see its log");
  }

  @Override
  public void close() {
    uploads.close();
  }
}
