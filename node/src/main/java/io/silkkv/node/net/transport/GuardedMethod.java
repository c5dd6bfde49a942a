package io.silkkv.node.net.transport;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.StreamRequest;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC method whose requests pass a {@link RequestDecoder}. A call whose request is refused ends
 * here.
 *
 * @param <Q> the request
 * @param <R> the response
 */
final class GuardedMethod<Q, R> implements ServerCallHandler<Q, R> {
  private final ServerCallHandler<Q, R> service;
  private final boolean streamed;

  private GuardedMethod(ServerCallHandler<Q, R> service, boolean streamed) {
    this.service = service;
    this.streamed = streamed;
  }

  /** A service with all its methods guarded. */
  static ServerServiceDefinition allOf(ServerServiceDefinition service) {
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
    service.getMethods().forEach(method -> methods.add(of(method)));
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(service.getServiceDescriptor().getName())
            .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder guarded = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(guarded::addMethod);
    return guarded.build();
  }

  private static <Q, R> ServerMethodDefinition<Q, R> of(ServerMethodDefinition<Q, R> definition) {
    MethodDescriptor<Q, R> method = definition.getMethodDescriptor();
    boolean streamed = !method.getType().clientSendsOneMessage();
    Message empty = (Message) method.parseRequest(InputStream.nullInputStream());
    @SuppressWarnings("unchecked") // The empty request is a Q.
    var decoder = (MethodDescriptor.Marshaller<Q>) new RequestDecoder<>(empty, streamed);
    return ServerMethodDefinition.create(
        method.toBuilder().setRequestMarshaller(decoder).build(),
        new GuardedMethod<>(definition.getServerCallHandler(), streamed));
  }

  @Override
  public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
    return new Requests(call, service.startCall(call, headers));
  }

  /** For one thread at a time. */
  private final class Requests
      extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
    private final InboundCall inbound = InboundCall.current();
    private final ServerCall<Q, R> call;
    private final boolean kv;
    private boolean refused;

    Requests(ServerCall<Q, R> call, ServerCall.Listener<Q> service) {
      super(service);
      this.call = call;
      this.kv = KvGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
    }

    @Override
    public void onMessage(Q request) {
      // gRPC keeps the request of a unary call until the client has closed its side.
      if (streamed) {
        inbound.handOver();
      }
      if (refused) {
        return;
      }
      Status unreadable = inbound.unreadable();
      if (unreadable != null) {
        end(unreadable, new Metadata());
        return;
      }
      // Kv is served on the connection's event loop.
      ErrorDetail noPlace = kv ? inbound.connection().checkPlace(request) : null;
      ErrorDetail noMemory = inbound.refusal();
      if (noPlace != null) {
        refuse(noPlace);
        inbound.connection().turnAwaySoon();
      } else if (noMemory == null || request instanceof StreamRequest) {
        super.onMessage(request);
      } else {
        refuse(noMemory);
      }
    }

    private void refuse(ErrorDetail refusal) {
      StatusRuntimeException error = KvErrors.toStatus(refusal);
      end(error.getStatus(), error.getTrailers());
    }

    private void end(Status status, @Nullable Metadata trailers) {
      refused = true;
      call.close(status, trailers);
    }

    @Override
    public void onHalfClose() {
      inbound.handOver();
      if (!refused) {
        super.onHalfClose();
      }
    }

    @Override
    public void onCancel() {
      inbound.handOver();
      super.onCancel();
    }

    @Override
    public void onComplete() {
      inbound.handOver();
      super.onComplete();
    }
  }
}
