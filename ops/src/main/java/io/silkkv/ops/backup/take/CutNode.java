package io.silkkv.ops.backup.take;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AuthFailures;
import io.silkkv.ops.admin.FailedCalls;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.BackupGrpc;
import io.silkkv.v1.DescribeCutRequest;
import io.silkkv.v1.DescribeCutResponse;
import io.silkkv.v1.DigestImageFileRequest;
import io.silkkv.v1.DigestImageFileResponse;
import io.silkkv.v1.DropCutRequest;
import io.silkkv.v1.DropCutResponse;
import io.silkkv.v1.ExportImageRequest;
import io.silkkv.v1.ExportImageResponse;
import io.silkkv.v1.HoldWritesRequest;
import io.silkkv.v1.HoldWritesResponse;
import io.silkkv.v1.MarkCutRequest;
import io.silkkv.v1.MarkCutResponse;
import io.silkkv.v1.PinCutRequest;
import io.silkkv.v1.PinCutResponse;
import io.silkkv.v1.ReadImageFileRequest;
import io.silkkv.v1.ReadImageFileResponse;
import io.silkkv.v1.ReleaseWritesRequest;
import io.silkkv.v1.ReleaseWritesResponse;
import io.silkkv.v1.RenewCutRequest;
import io.silkkv.v1.RenewCutResponse;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/** The calls of one cut to one node. Thread-safe. */
final class CutNode {
  /** For calls that wait for nothing but a lease. */
  private static final Duration QUICK = Duration.ofSeconds(10);

  /** For calls that wait for the I/O scheduler. A node that hangs fails {@link #renew} first. */
  private static final Duration PACED = Duration.ofHours(1);

  private static final int ATTEMPTS = 4;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  private final String id;
  private final Channel channel;
  private final String clusterId;
  private final String cutId;

  CutNode(String id, Channel channel, UUID clusterId, UUID cutId) {
    this.id = id;
    this.channel = channel;
    this.clusterId = clusterId.toString();
    this.cutId = cutId.toString();
  }

  /** A call that is under way. For one thread. */
  final class Call<R> {
    private final Supplier<Future<R>> send;
    private Future<R> answer;

    private Call(Duration limit, Function<BackupGrpc.BackupFutureStub, Future<R>> method) {
      this.send =
          () ->
              method.apply(
                  BackupGrpc.newFutureStub(channel)
                      .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS));
      this.answer = send.get();
    }

    /** Throws a {@link CutFailedException}, or an {@link OpsException} when no retry can help. */
    @CanIgnoreReturnValue
    R await() throws InterruptedException {
      return await(1);
    }

    private R await(int attempts) throws InterruptedException {
      for (int attempt = 1; ; attempt++) {
        try {
          return answer.get();
        } catch (ExecutionException e) {
          Status status = Status.fromThrowable(e);
          if (e.getCause() instanceof StatusRuntimeException refusal) {
            AuthFailures.check(refusal);
            status = status.withDescription(FailedCalls.describe(refusal));
          }
          if (status.getCode() != Status.Code.UNAVAILABLE || attempt == attempts) {
            throw explain(status);
          }
        } finally {
          answer.cancel(true);
        }
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        answer = send.get();
      }
    }

    /** Like {@link #await}, but a broken connection does not cost the cut. */
    @CanIgnoreReturnValue
    R awaitWithRetries() throws InterruptedException {
      return await(ATTEMPTS);
    }
  }

  private RuntimeException explain(Status status) {
    String said = id + ": " + status.getDescription();
    return switch (status.getCode()) {
      case ABORTED -> new CutFailedException(CutFailedException.Kind.CHANGED, said);
      case DATA_LOSS -> new CutFailedException(CutFailedException.Kind.DAMAGED, said);
      default -> new CutFailedException(CutFailedException.Kind.FAILED, said);
    };
  }

  String id() {
    return id;
  }

  Call<HoldWritesResponse> hold(List<Long> shardIds, Duration lease) {
    var request = HoldWritesRequest.newBuilder().setCutId(cutId).setClusterId(clusterId);
    request.addAllShardIds(shardIds).setLeaseMillis((int) lease.toMillis());
    return new Call<>(QUICK, stub -> stub.hold(request.build()));
  }

  Call<MarkCutResponse> mark() {
    var request = MarkCutRequest.newBuilder().setCutId(cutId);
    return new Call<>(QUICK, stub -> stub.mark(request.build()));
  }

  Call<PinCutResponse> pin(List<PinCutRequest.Shard> shards, Duration wait) {
    var request = PinCutRequest.newBuilder().setCutId(cutId).setClusterId(clusterId);
    request.addAllShards(shards).setWaitMillis((int) wait.toMillis());
    return new Call<>(QUICK, stub -> stub.pin(request.build()));
  }

  Call<ReleaseWritesResponse> release() {
    var request = ReleaseWritesRequest.newBuilder().setCutId(cutId);
    return new Call<>(QUICK, stub -> stub.release(request.build()));
  }

  Call<ExportImageResponse> export(long shardId) {
    var request = ExportImageRequest.newBuilder().setCutId(cutId).setShardId(shardId);
    return new Call<>(PACED, stub -> stub.export(request.build()));
  }

  Call<DescribeCutResponse> describe(List<Long> shardIds) {
    var request = DescribeCutRequest.newBuilder().setCutId(cutId).addAllShardIds(shardIds);
    return new Call<>(QUICK, stub -> stub.describe(request.build()));
  }

  Call<DigestImageFileResponse> digest(long shardId, String name) {
    var request = DigestImageFileRequest.newBuilder().setCutId(cutId).setShardId(shardId);
    request.setName(name);
    return new Call<>(PACED, stub -> stub.digest(request.build()));
  }

  Call<ReadImageFileResponse> read(long shardId, String name, long offset, int length) {
    var request = ReadImageFileRequest.newBuilder().setCutId(cutId).setShardId(shardId);
    request.setName(name).setOffset(offset).setLength(length);
    return new Call<>(PACED, stub -> stub.read(request.build()));
  }

  Call<RenewCutResponse> renew() {
    var request = RenewCutRequest.newBuilder().setCutId(cutId);
    return new Call<>(QUICK.multipliedBy(3), stub -> stub.renew(request.build()));
  }

  Call<DropCutResponse> dropImage(long shardId) {
    var request = DropCutRequest.newBuilder().setCutId(cutId).setShardId(shardId);
    return new Call<>(PACED, stub -> stub.drop(request.build()));
  }

  /** Waits briefly: the cut's lease does the same later. */
  Call<DropCutResponse> drop() {
    var request = DropCutRequest.newBuilder().setCutId(cutId);
    return new Call<>(Duration.ofSeconds(2), stub -> stub.drop(request.build()));
  }
}
