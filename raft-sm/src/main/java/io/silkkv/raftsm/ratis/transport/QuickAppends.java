package io.silkkv.raftsm.ratis.transport;

import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a follower that keeps up pass entries from the event loop straight to its log's thread. That
 * spares two wakeups for each request: of gRPC's executor, and of the loop when it asks for more.
 * The leader check and the pulse stay on the loop too. Any other request may wait for the disk, and
 * goes to a pool. Must be the outermost interceptor. Thread-safe.
 */
final class QuickAppends implements ServerInterceptor, ServerCallExecutorSupplier {
  private static final Logger LOG = LoggerFactory.getLogger(QuickAppends.class);

  /** Far below what the log's queue holds. More would keep other groups from the loop. */
  private static final int MAX_ENTRIES = 16;

  private final Function<RaftGroupId, RaftServer.@Nullable Division> divisions;
  private final Predicate<RaftGroupId> hasCapacity;
  private final Executor pool;

  /**
   * @param hasCapacity whether {@link ApplyBacklog} lets the next request of a group pass at once,
   *     and no earlier one may be blocked
   */
  QuickAppends(
      Function<RaftGroupId, RaftServer.@Nullable Division> divisions,
      Predicate<RaftGroupId> hasCapacity,
      Executor pool) {
    this.divisions = divisions;
    this.hasCapacity = hasCapacity;
    this.pool = pool;
  }

  static boolean appends(MethodDescriptor<?, ?> method) {
    return method
        .getFullMethodName()
        .equals(RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName());
  }

  @Override
  public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
    MethodDescriptor<Q, R> method = call.getMethodDescriptor();
    return appends(method)
            || LeaderCheckService.SERVICE.equals(method.getServiceName())
            || PulseService.SERVICE.equals(method.getServiceName())
        ? Runnable::run
        : null;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> service = next.startCall(call, headers);
    if (!appends(call.getMethodDescriptor())) {
      return service;
    }
    LoopOrPool callbacks =
        new LoopOrPool(
            pool,
            failure -> {
              LOG.warn("a stream of log entries failed", failure);
              call.close(Status.fromThrowable(failure), new Metadata());
            });
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q message) {
        callbacks.run(
            () -> message instanceof AppendEntriesRequestProto request && isQuick(request),
            () -> service.onMessage(message));
      }

      @Override
      public void onReady() {
        callbacks.run(() -> true, service::onReady);
      }

      @Override
      public void onHalfClose() {
        callbacks.onPool(service::onHalfClose);
      }

      @Override
      public void onCancel() {
        callbacks.onPool(service::onCancel);
      }

      @Override
      public void onComplete() {
        callbacks.onPool(service::onComplete);
      }
    };
  }

  /**
   * Commands from the known leader that continue a log with nothing queued. So there is no term to
   * store, nothing to truncate, no full queue, and no repeated entry for {@link AckGuard} to hold.
   */
  boolean isQuick(AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    if (count == 0 || count > MAX_ENTRIES) {
      return false;
    }
    for (LogEntryProto entry : request.getEntriesList()) {
      if (!entry.hasStateMachineLogEntry()) {
        return false;
      }
    }
    RaftGroupId group = RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId());
    // First, because only a group that has started completely has capacity, and a log.
    RaftServer.Division division = hasCapacity.test(group) ? divisions.apply(group) : null;
    if (division == null) {
      return false;
    }
    DivisionInfo info = division.getInfo();
    if (!info.getLifeCycleState().isRunning()
        || !info.isFollower()
        || info.getLeaderId() == null
        || info.getCurrentTerm() != request.getLeaderTerm()) {
      return false;
    }
    RaftLog log = division.getRaftLog();
    long first = request.getEntries(0).getIndex();
    return first == log.getFlushIndex() + 1 && first == log.getNextIndex();
  }
}
