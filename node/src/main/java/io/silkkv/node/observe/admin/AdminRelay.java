package io.silkkv.node.observe.admin;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.serve.access.Principal;
import io.silkkv.router.CallFailures;
import io.silkkv.router.TrafficClass;
import io.silkkv.router.names.Addressee;
import io.silkkv.v1.BackupGrpc;
import io.silkkv.v1.DiagnosticsGrpc;
import io.silkkv.v1.IngestGrpc;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Passes a command's call on to a node that the command cannot reach, as behind a port-forward or a
 * load balancer. The other node grants it the permissions of a node, and learns of the user only
 * for its audit log. So the relay must stand behind access control, which takes out of an answer
 * what the user may not see. Deadline and cancellation travel with the gRPC context, and the limits
 * on open calls bound the relayed ones. Thread-safe.
 */
public final class AdminRelay implements ServerInterceptor {
  /** Calls whose request or answer may have hundreds of kilobytes. */
  private static final Set<String> LARGE =
      Set.of(
          BackupGrpc.getReadMethod().getFullMethodName(),
          IngestGrpc.getUploadMethod().getFullMethodName(),
          DiagnosticsGrpc.getGetRecordingMethod().getFullMethodName());

  private final String nodeId;
  private final BiFunction<String, TrafficClass, Channel> channels;

  /**
   * @param channels gives the channel to a node, by its id; see {@link
   *     io.silkkv.node.cluster.peer.NodeChannels#channel}
   */
  public AdminRelay(String nodeId, BiFunction<String, TrafficClass, Channel> channels) {
    this.nodeId = nodeId;
    this.channels = channels;
  }

  /** Wraps a service, which gets all but the calls that ask to be relayed. */
  public BindableService around(BindableService service) {
    return () -> ServerInterceptors.intercept(service, this);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    MethodDescriptor<Q, A> method = call.getMethodDescriptor();
    String target = Addressee.relayTarget(method, headers);
    if (target == null || target.equals(nodeId)) {
      return next.startCall(call, headers);
    }
    return ServerCalls.<Q, A>asyncUnaryCall((request, out) -> relay(target, method, request, out))
        .startCall(call, headers);
  }

  private <Q, A> void relay(
      String target, MethodDescriptor<Q, A> method, Q request, StreamObserver<A> out) {
    // With a handler, what is sent to a client that went away is dropped instead of thrown.
    ((ServerCallStreamObserver<A>) out).setOnCancelHandler(() -> {});
    Principal caller = Principal.current();
    Metadata origin = caller == null ? new Metadata() : caller.relayedBy(nodeId);
    TrafficClass link =
        LARGE.contains(method.getFullMethodName()) ? TrafficClass.BULK : TrafficClass.SHORT;
    var _ =
        PeerClient.<Channel, A>call(
                target,
                () ->
                    ClientInterceptors.intercept(
                        channels.apply(target, link),
                        MetadataUtils.newAttachHeadersInterceptor(origin)),
                (channel, answer) ->
                    ClientCalls.asyncUnaryCall(
                        channel.newCall(method, CallOptions.DEFAULT), request, answer))
            .whenComplete((answer, failure) -> {
              if (failure == null) {
                out.onNext(answer);
                out.onCompleted();
              } else {
                out.onError(explain(target, failure));
              }
            });
  }

  private Throwable explain(String target, Throwable failure) {
    Status status = Status.fromThrowable(failure);
    boolean unsent =
        !(failure instanceof StatusRuntimeException)
            || status.getCause() instanceof ConnectException
            || status.getCause() instanceof UnknownHostException
            || Addressee.isWrongNode(Status.trailersFromThrowable(failure));
    if (unsent) {
      return Addressee.notRelayed(CallFailures.describe(failure));
    }
    // The target's own error passes as it is. That of a connection would lose its cause.
    return status.getCause() == null
        ? failure
        : status
            .withDescription(nodeId + " has lost " + target + ": " + CallFailures.describe(failure))
            .asRuntimeException();
  }
}
