package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.member.IncarnationCheck;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.CallCredentials;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Applies a {@link IncarnationCheck} to all calls between Raft ports. The incarnation id travels in
 * the headers of each call and of its answer, so a stream of entries pays for it once. As a
 * server's interceptor it must be the outermost. Thread-safe.
 */
final class IncarnationGuard implements ServerInterceptor {
  static final Metadata.Key<String> INCARNATION =
      Metadata.Key.of("silkkv-founding", Metadata.ASCII_STRING_MARSHALLER);

  private final String self;
  private final IncarnationCheck check;

  IncarnationGuard(String self, IncarnationCheck check) {
    this.self = self;
    this.check = check;
  }

  private void name(Metadata headers) {
    UUID own = check.own();
    if (own != null) {
      headers.put(INCARNATION, own.toString());
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String named = headers.get(INCARNATION);
    if (named != null && !check.admits(named)) {
      refuse(call);
      return new ServerCall.Listener<>() {};
    }
    ServerCall.Listener<Q> service =
        next.startCall(
            new SimpleForwardingServerCall<>(call) {
              @Override
              public void sendHeaders(Metadata answer) {
                name(answer);
                super.sendHeaders(answer);
              }
            },
            headers);
    return new Incoming<>(service, call, named != null);
  }

  /** Begins as {@link WrongPeer} expects, because the name may lead elsewhere by now. */
  private void refuse(ServerCall<?, ?> call) {
    UUID own = check.own();
    String why =
        own == null
            ? ", which has no incarnation id yet"
            : " of incarnation " + own + ", and the caller names another or none";
    call.close(Status.UNAVAILABLE.withDescription(WrongPeer.REFUSAL + self + why), new Metadata());
  }

  /**
   * A call that ends once its sender is excluded. If it names no incarnation id, it also ends once
   * this node has one.
   */
  private final class Incoming<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private final boolean named;

    /** Confined to the call's callbacks, which do not overlap. */
    private boolean refused;

    Incoming(ServerCall.Listener<Q> service, ServerCall<Q, ?> call, boolean named) {
      super(service);
      this.call = call;
      this.named = named;
    }

    @Override
    public void onMessage(Q message) {
      if (refused) {
        return;
      }
      RaftRpcRequestProto request = VoteGuard.request(message);
      String sender = request == null ? null : request.getRequestorId().toStringUtf8();
      if (!named && !check.admits(null)) {
        refused = true;
        refuse(call);
      } else if (sender != null && check.excludes(sender)) {
        refused = true;
        call.close(foreign(sender), new Metadata());
      } else {
        super.onMessage(message);
      }
    }

    @Override
    public void onHalfClose() {
      if (!refused) {
        super.onHalfClose();
      }
    }
  }

  /** For all calls to one peer. */
  ClientInterceptor callsTo(String peerId) {
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        CallOptions checked =
            check.excludes(peerId) ? options.withCallCredentials(new Unsent(peerId)) : options;
        return new Outgoing<>(next.newCall(method, checked), peerId);
      }
    };
  }

  private final class Outgoing<Q, R> extends SimpleForwardingClientCall<Q, R> {
    private final String peerId;

    Outgoing(ClientCall<Q, R> call, String peerId) {
      super(call);
      this.peerId = peerId;
    }

    @Override
    public void start(Listener<R> caller, Metadata headers) {
      name(headers);
      super.start(
          new SimpleForwardingClientCallListener<>(caller) {
            @Override
            public void onHeaders(Metadata answer) {
              if (!check.admits(answer.get(INCARNATION))) {
                // gRPC drops the messages and ends the call. A cancel would race with the sender.
                throw foreign(peerId).asRuntimeException();
              }
              super.onHeaders(answer);
            }
          },
          headers);
    }
  }

  /** Fails a call before anything is sent. */
  private static final class Unsent extends CallCredentials {
    private final String peerId;

    Unsent(String peerId) {
      this.peerId = peerId;
    }

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
      call.fail(foreign(peerId));
    }
  }

  private static Status foreign(String peerId) {
    return Status.UNAVAILABLE.withDescription(
        "peer " + peerId + " has another incarnation id than this node, or runs too old a release");
  }
}
