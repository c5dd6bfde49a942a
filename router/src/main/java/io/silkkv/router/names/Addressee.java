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
import io.grpc.stub.MetadataUtils;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.PlacementGrpc;
import io.silkkv.v1.Reason;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node for which a call is meant. An IP address can pass to another node while a name still
 * leads there, and a connection that works is never resolved again. So a caller names the node in
 * the headers, any other refuses the call, and the caller connects anew.
 */
public record Addressee(UUID clusterId, String nodeId) {
  /** Makes a node's call name no incarnation id, so that a node of any incarnation answers it. */
  public static final CallOptions.Key<Boolean> ANY_INCARNATION =
      CallOptions.Key.createWithDefault("silkkv-any-founding", false);

  private static final Metadata.Key<byte[]> NODE =
      Metadata.Key.of("silkkv-to-node-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Metadata.Key<String> CLUSTER =
      Metadata.Key.of("silkkv-to-cluster", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> INCARNATION =
      Metadata.Key.of("silkkv-to-founding", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> RELAY =
      Metadata.Key.of("silkkv-relay", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> NOT_RELAYED =
      Metadata.Key.of("silkkv-not-relayed", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> REFUSED =
      Metadata.Key.of("silkkv-wrong-node", Metadata.ASCII_STRING_MARSHALLER);

  /** The value of {@link #REFUSED} from a node of another cluster. */
  private static final String OTHER_CLUSTER = "cluster";

  /**
   * The services and single methods that nodes relay. The calls are unary, and their effect does
   * not depend on the user, as that of a change of users and roles does.
   */
  private static final Set<String> RELAYED =
      Set.of(
          AdminGrpc.SERVICE_NAME,
          PlacementGrpc.SERVICE_NAME,
          "silkkv.v1.Backup",
          "silkkv.v1.Ingest",
          "silkkv.v1.Diagnostics",
          "silkkv.v1.Access/GetRules",
          "silkkv.v1.Transfer/GetTime");

  /** Whether a call has failed because another node got it. */
  public static boolean isWrongNode(@Nullable Metadata trailers) {
    return trailers != null && trailers.containsKey(REFUSED);
  }

  /** Whether that node belongs to another cluster. */
  public static boolean isWrongCluster(@Nullable Metadata trailers) {
    return trailers != null && OTHER_CLUSTER.equals(trailers.get(REFUSED));
  }

  /** Whether a call has failed because its relay did not pass it on. */
  public static boolean wasNotRelayed(@Nullable Metadata trailers) {
    return trailers != null && trailers.containsKey(NOT_RELAYED);
  }

  /** The failure of a call that its relay did not pass on. */
  public static StatusRuntimeException notRelayed(String why) {
    return refusal(why, NOT_RELAYED, "1");
  }

  static StatusRuntimeException wrongCluster(String why) {
    return refusal(why, REFUSED, OTHER_CLUSTER);
  }

  private static StatusRuntimeException refusal(
      String why, Metadata.Key<String> key, String value) {
    StatusRuntimeException refusal = KvErrors.toStatus(KvErrors.refused(Reason.UNAVAILABLE, why));
    Objects.requireNonNull(refusal.getTrailers()).put(key, value);
    return refusal;
  }

  /** The headers that name a cluster; none for null. */
  static Metadata headers(@Nullable ClusterIdentity cluster) {
    Metadata headers = new Metadata();
    if (cluster != null) {
      headers.put(CLUSTER, cluster.clusterId().toString());
      if (cluster.incarnationId() != null) {
        headers.put(INCARNATION, cluster.incarnationId().toString());
      }
    }
    return headers;
  }

  /** Names a node in the calls of a {@link ClusterChannel}, which names the cluster. */
  public static ClientInterceptor naming(String nodeId) {
    return MetadataUtils.newAttachHeadersInterceptor(headersOfNode(nodeId));
  }

  /** Like {@link #naming}, but any other node of the cluster is asked to pass the call on. */
  public static ClientInterceptor relayedTo(String nodeId) {
    Metadata headers = headersOfNode(nodeId);
    headers.put(RELAY, "1");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  private static Metadata headersOfNode(String nodeId) {
    Metadata headers = new Metadata();
    headers.put(NODE, nodeId.getBytes(UTF_8));
    return headers;
  }

  /** The node to which a call asks to be passed on; null if it does not, or may not. */
  public static @Nullable String relayTarget(MethodDescriptor<?, ?> method, Metadata headers) {
    byte[] node = headers.containsKey(RELAY) ? headers.get(NODE) : null;
    return node != null
            && (RELAYED.contains(method.getServiceName())
                || RELAYED.contains(method.getFullMethodName()))
        ? new String(node, UTF_8)
        : null;
  }

  /**
   * For another node's channel to this node.
   *
   * @param incarnation gives the caller's incarnation id, or null while it has none
   * @param wrongNode gets the reason of each refusal, before the caller does
   */
  public ClientInterceptor calls(Supplier<@Nullable UUID> incarnation, Consumer<String> wrongNode) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        Metadata to = headersOfNode(nodeId);
        UUID incarnationId = options.getOption(ANY_INCARNATION) ? null : incarnation.get();
        to.merge(headers(new ClusterIdentity(clusterId, incarnationId)));
        return new Addressed<>(next.newCall(method, options), to, wrongNode);
      }
    };
  }

  /**
   * For a node's server. Calls that name neither a node nor a cluster pass.
   *
   * @param cluster the node's own, without an incarnation id until it has one
   */
  public static ServerInterceptor guard(String nodeId, Supplier<ClusterIdentity> cluster) {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ClusterIdentity own = cluster.get();
        StatusRuntimeException refusal = checkCluster(own, headers);
        if (refusal == null && own.incarnationId() == null) {
          refusal = checkWithoutIncarnation(nodeId, call.getMethodDescriptor(), headers);
        }
        if (refusal == null && relayTarget(call.getMethodDescriptor(), headers) == null) {
          refusal = checkNode(nodeId, headers);
        }
        if (refusal == null) {
          return next.startCall(call, headers);
        }
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
      }
    };
  }

  private static @Nullable StatusRuntimeException checkCluster(
      ClusterIdentity own, Metadata headers) {
    String cluster = headers.get(CLUSTER);
    if (cluster == null) {
      return null;
    }
    String incarnation = headers.get(INCARNATION);
    try {
      String mismatch =
          ClusterIdentity.parse(incarnation == null ? cluster : cluster + "/" + incarnation)
              .mismatch(own);
      return mismatch == null ? null : wrongCluster(mismatch);
    } catch (IllegalArgumentException malformed) {
      return wrongCluster("the header " + CLUSTER.name() + " must be the cluster's id, a UUID");
    }
  }

  /**
   * A stream would outlast the moment at which the node gets an incarnation id, perhaps another.
   */
  private static @Nullable StatusRuntimeException checkWithoutIncarnation(
      String own, MethodDescriptor<?, ?> method, Metadata headers) {
    return method.getType().clientSendsOneMessage() || !headers.containsKey(INCARNATION)
        ? null
        : KvErrors.toStatus(
            KvErrors.refused(Reason.UNAVAILABLE, "node " + own + " has no incarnation id yet"));
  }

  private static @Nullable StatusRuntimeException checkNode(String own, Metadata headers) {
    byte[] node = headers.get(NODE);
    if (node == null || Arrays.equals(node, own.getBytes(UTF_8))) {
      return null;
    }
    return refusal("node " + own + " answers at its address", REFUSED, "1");
  }

  private static final class Addressed<Q, A> extends SimpleForwardingClientCall<Q, A> {
    private final Metadata to;
    private final Consumer<String> wrongNode;

    Addressed(ClientCall<Q, A> call, Metadata to, Consumer<String> wrongNode) {
      super(call);
      this.to = to;
      this.wrongNode = wrongNode;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      headers.merge(to);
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
