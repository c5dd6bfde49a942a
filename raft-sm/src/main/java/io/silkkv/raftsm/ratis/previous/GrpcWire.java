package io.silkkv.raftsm.ratis.previous;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.silkkv.raftsm.ratis.net.Connection;
import io.silkkv.raftsm.ratis.net.Identity;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Refusal;
import io.silkkv.raftsm.ratis.net.Wire;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.router.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls over gRPC. The appends of a group share a stream, which keeps their order; any other
 * call has one of its own. Confined to the connection's loop, which also runs gRPC's callbacks.
 */
final class GrpcWire implements Wire {
  private final Connection connection;
  private final Identity identity;
  private final ManagedChannel channel;
  private final Map<RaftGroupIdProto, Stream> appends = new HashMap<>();

  GrpcWire(
      Connection connection,
      InetSocketAddress address,
      @Nullable SslContext tls,
      Identity identity) {
    this.connection = connection;
    this.identity = identity;
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(address)
            .overrideAuthority(HostPort.parseWithOptionalBrackets(connection.address()).toString())
            .eventLoopGroup(connection.loop())
            .channelType(Loops.channelType())
            .executor(connection.loop())
            .proxyDetector(_ -> null)
            .disableRetry();
    this.channel = (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
    watch(channel.getState(true), false);
  }

  /** The connection ends with its socket, where gRPC would open another. */
  private void watch(ConnectivityState state, boolean wasReady) {
    boolean ready = state == ConnectivityState.READY;
    boolean dialling = state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING;
    if (ready || (dialling && !wasReady)) {
      channel.notifyWhenStateChanged(state, () -> watch(channel.getState(false), ready));
    } else {
      connection.end(new IOException("the gRPC connection has ended"));
    }
  }

  @Override
  public void send(Method method, Payload request, CompletableFuture<byte[]> answer) {
    if (request instanceof Payload.Proto(AppendEntriesRequestProto append)) {
      RaftRpcRequestProto header = append.getServerRequest();
      appends
          .computeIfAbsent(header.getRaftGroupId(), _ -> new Stream(method))
          .send(header.getCallId(), request, answer);
    } else {
      new Stream(method).send(0, request, answer);
    }
  }

  /** The leader's window bounds what waits. */
  @Override
  public boolean isFull() {
    return false;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private final class Stream extends ClientCall.Listener<byte[]> {
    private final Method method;
    private final boolean unary;
    private final ClientCall<byte[], byte[]> call;

    /** By the call id of an append; 0 for the only request of another method. */
    private final Map<Long, CompletableFuture<byte[]>> unanswered = new HashMap<>();

    Stream(Method method) {
      var descriptor = Objects.requireNonNull(GrpcProtocol.METHODS.get(method));
      this.method = method;
      this.unary = descriptor.getType() == MethodDescriptor.MethodType.UNARY;
      this.call = channel.newCall(descriptor, CallOptions.DEFAULT);
      call.start(this, GrpcProtocol.headers(identity.greeting()));
      call.request(Integer.MAX_VALUE);
    }

    void send(long id, Payload request, CompletableFuture<byte[]> answer) {
      unanswered.put(id, answer);
      call.sendMessage(request.toArray());
      if (unary) {
        call.halfClose();
      }
    }

    @Override
    public void onHeaders(Metadata headers) {
      try {
        identity.admitCallee(connection.peerId(), GrpcProtocol.greeting(headers));
      } catch (Refusal stranger) {
        fail(stranger);
      }
    }

    @Override
    public void onMessage(byte[] reply) {
      try {
        long id =
            method == Method.APPEND
                ? AppendEntriesReplyProto.parseFrom(reply).getServerReply().getCallId()
                : 0;
        CompletableFuture<byte[]> answer = unanswered.remove(id);
        if (answer == null) {
          return;
        }
        // Only now, because Ratis drops the replies of a stream that its caller has ended.
        if (method != Method.APPEND && !unary) {
          call.halfClose();
        }
        answer.complete(reply);
      } catch (IOException unreadable) {
        connection.end(unreadable);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      fail(GrpcProtocol.refusal(status));
    }

    private void fail(Refusal refusal) {
      appends.values().remove(this);
      if (refusal.kind() == Refusal.Kind.STRANGER) {
        connection.end(refusal);
      }
      List<CompletableFuture<byte[]>> open = List.copyOf(unanswered.values());
      unanswered.clear();
      open.forEach(answer -> answer.completeExceptionally(refusal));
    }
  }
}
