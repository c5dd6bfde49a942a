package io.silkkv.node.serve.rpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.net.transport.InboundCall;
import io.silkkv.node.platform.EventLoops;
import io.silkkv.node.serve.access.Principal;
import io.silkkv.node.serve.pin.PinnedViews;
import io.silkkv.node.serve.rpc.call.RequestPathOptions;
import io.silkkv.node.serve.rpc.call.StreamCalls;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.EstimateRequest;
import io.silkkv.v1.EstimateResponse;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.OpenViewResponse;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.ReleaseViewResponse;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** {@code silkkv.v1.Kv}: brings every kind of call into the shape of the request path. */
final class KvService extends KvGrpc.KvImplBase {
  private final RequestPath path;
  private final CallClock clock;
  private final PinnedViews views;
  private final RequestPathOptions options;
  private final EventLoops threads;
  private final CallCounters counters;

  KvService(
      RequestPath path,
      CallClock clock,
      PinnedViews views,
      RequestPathOptions options,
      EventLoops threads,
      CallCounters counters) {
    this.counters = counters;
    this.path = path;
    this.clock = clock;
    this.views = views;
    this.options = options;
    this.threads = threads;
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> out) {
    unary(StreamCall.newBuilder().setGet(request).build(), out, StreamReply::getGet);
  }

  @Override
  public void batchGet(BatchGetRequest request, StreamObserver<BatchGetResponse> out) {
    unary(StreamCall.newBuilder().setBatchGet(request).build(), out, StreamReply::getBatchGet);
  }

  @Override
  public void write(WriteRequest request, StreamObserver<WriteResponse> out) {
    unary(StreamCall.newBuilder().setWrite(request).build(), out, StreamReply::getWrite);
  }

  @Override
  public void commit(WriteRequest request, StreamObserver<WriteResponse> out) {
    unary(StreamCall.newBuilder().setCommit(request).build(), out, StreamReply::getWrite);
  }

  @Override
  public void snapshotGet(BatchGetRequest request, StreamObserver<BatchGetResponse> out) {
    unary(StreamCall.newBuilder().setSnapshotGet(request).build(), out, StreamReply::getBatchGet);
  }

  @Override
  public void openView(OpenViewRequest request, StreamObserver<OpenViewResponse> out) {
    unary(StreamCall.newBuilder().setOpenView(request).build(), out, StreamReply::getOpenView);
  }

  @Override
  public void releaseView(ReleaseViewRequest request, StreamObserver<ReleaseViewResponse> out) {
    unary(
        StreamCall.newBuilder().setReleaseView(request).build(), out, StreamReply::getReleaseView);
  }

  @Override
  public void estimate(EstimateRequest request, StreamObserver<EstimateResponse> out) {
    unary(StreamCall.newBuilder().setEstimate(request).build(), out, StreamReply::getEstimate);
  }

  @Override
  public void scan(ScanRequest request, StreamObserver<ScanPage> out) {
    Deadline deadline = Context.current().getDeadline();
    // A long scan without a deadline is fine as long as each page comes in time.
    LongSupplier pageDeadline =
        deadline == null ? () -> clock.deadlineAfter(0) : constant(clock.deadlineOf(deadline));
    new ScanStream(
            path,
            new ScanStream.PageTimes(clock.nanoTime(), pageDeadline),
            request,
            (ServerCallStreamObserver<ScanPage>) out,
            replies(),
            counters,
            guard())
        .start();
  }

  @Override
  public StreamObserver<StreamRequest> stream(StreamObserver<StreamResponse> out) {
    return new StreamSession(
            path,
            clock,
            guard(),
            options,
            (ServerCallStreamObserver<StreamResponse>) out,
            replies(),
            counters)
        .start();
  }

  private <R> void unary(
      StreamCall call, StreamObserver<R> out, Function<StreamReply, R> response) {
    Deadline deadline = Context.current().getDeadline();
    long now = clock.nanoTime().getAsLong();
    InboundCall inbound = InboundCall.current();
    UnaryCall.Times times =
        new UnaryCall.Times(
            now,
            deadline == null ? clock.deadlineAfter(now, 0) : clock.deadlineOf(deadline),
            inbound.socketNanos(),
            inbound.hasBacklog());
    CallGuard guard = guard();
    ErrorDetail refusal = guard.refusal(call);
    UnaryCall<R> pending =
        new UnaryCall<>(traced(guard.bind(call)), times, out, response, replies());
    // With a handler, what is sent to a client that went away is dropped instead of thrown.
    ((ServerCallStreamObserver<R>) out).setOnCancelHandler(pending::cancel);
    path.handleUnless(refusal, pending);
  }

  /** In the header, the trace id also reaches the node that the call is forwarded to. */
  private static StreamCall traced(StreamCall call) {
    String traceId = InboundCall.current().traceId();
    RequestHeader header = StreamCalls.header(call);
    return traceId.isEmpty() || !header.getTraceId().isEmpty()
        ? call
        : StreamCalls.withHeader(call, header.toBuilder().setTraceId(traceId).build()).build();
  }

  private CallGuard guard() {
    return new CallGuard(Principal.current(), views, path::map, options.limits());
  }

  private ReplyMemory replies() {
    return new ReplyMemory(InboundCall.current().account(), threads.current(), counters, guard());
  }

  private static LongSupplier constant(long value) {
    return () -> value;
  }
}
