package io.silkkv.router.names;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Reason;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The node for which a call is meant. An IP address can pass to another node while a name still
 * leads there, and a connection that works is never resolved again. So a caller names the node in
 * the headers, any other refuses the call, and the caller connects anew.
 *
 * @param clusterId null where the caller does not know it
 */
public record Addressee(@Nullable UUID clusterId, String nodeId) {
  private static final Metadata.Key<byte[]> NODE =
      Metadata.Key.of("silkkv-to-node-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Metadata.Key<String> CLUSTER =
      Metadata.Key.of("silkkv-to-cluster", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> REFUSED =
      Metadata.Key.of("silkkv-wrong-node", Metadata.ASCII_STRING_MARSHALLER);

  /** Whether a call has failed because another node got it. */
  public static boolean isWrongNode(@Nullable Metadata trailers) {
    return trailers != null && trailers.containsKey(REFUSED);
  }

  /**
   * For a channel to this node.
   *
   * @param wrongNode gets the reason of each refusal, before the caller does
   */
  public ClientInterceptor calls(Consumer<String> wrongNode) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new Addressed<>(next.newCall(method, options), Addressee.this, wrongNode);
      }
    };
  }

  /** For this node's server. Calls that name no node pass. */
  public ServerInterceptor guard() {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String mismatch = mismatch(headers);
        if (mismatch == null) {
          return next.startCall(call, headers);
        }
        StatusRuntimeException refusal =
            KvErrors.toStatus(KvErrors.refused(Reason.UNAVAILABLE, mismatch));
        Metadata trailers = Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new);
        trailers.put(REFUSED, "1");
        call.close(refusal.getStatus(), trailers);
        return new ServerCall.Listener<>() {};
      }
    };
  }

  /** It does not say who this node is: the caller may have no right to know. */
  private @Nullable String mismatch(Metadata headers) {
    String cluster = headers.get(CLUSTER);
    if (cluster != null && !cluster.equals(String.valueOf(clusterId))) {
      return "a node of another cluster answers at this address; check its host name and cluster.id";
    }
    byte[] node = headers.get(NODE);
    return node == null || Arrays.equals(node, nodeId.getBytes(UTF_8))
        ? null
        : "another node answers at this address; check its host name";
  }

  private static final class Addressed<Q, A> extends SimpleForwardingClientCall<Q, A> {
    private final Addressee to;
    private final Consumer<String> wrongNode;

    Addressed(ClientCall<Q, A> call, Addressee to, Consumer<String> wrongNode) {
      super(call);
      this.to = to;
      this.wrongNode = wrongNode;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      headers.put(NODE, to.nodeId().getBytes(UTF_8));
      if (to.clusterId() != null) {
        headers.put(CLUSTER, to.clusterId().toString());
      }
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
              if (isWrongNode(trailers)) {
                wrongNode.accept(String.valueOf(status.getDescription()));
              }
              super.onClose(status, trailers);
            }
          },
          headers);
    }
  }
}
