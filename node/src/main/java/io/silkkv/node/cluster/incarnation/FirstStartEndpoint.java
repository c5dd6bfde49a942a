package io.silkkv.node.cluster.incarnation;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.platform.Machine;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.router.CallFailures;
import io.silkkv.router.KvErrors;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.tls.Peer;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.FoundersGrpc;
import io.silkkv.v1.Introduction;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a {@link FirstStart}. Until it has ended, the client port answers other nodes,
 * and tells everybody else what the node waits for. Thread-safe.
 */
public final class FirstStartEndpoint implements ServerInterceptor, AutoCloseable {
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final String nodeId;
  private final Machine machine;
  private final ControlLoop loop;
  private final FirstStart start;

  /**
   * @param clusterId null if the founders draw it, or the cluster tells it
   * @param quiet see {@link FirstStart}
   */
  public FirstStartEndpoint(
      NodeConfig config,
      @Nullable UUID clusterId,
      Duration quiet,
      DataDirectory directory,
      Machine machine)
      throws IOException {
    this.nodeId = config.self().id();
    this.machine = machine;
    this.loop = new ControlLoop(machine.platform());
    Introduction.Builder own =
        Introduction.newBuilder().setNodeId(nodeId).setClusterId(Objects.toString(clusterId, ""));
    for (NodeConfig.Member member : config.get(Setting.CLUSTER_NODES)) {
      own.putNodes(member.id(), member.address().toString());
    }
    this.start = new FirstStart(directory, own.build(), quiet, this::meet, loop);
  }

  /** See {@link FirstStart#start}. */
  public CompletableFuture<UUID> start() {
    return start.start();
  }

  /** See {@link FirstStart#obstacle}. */
  public String obstacle() {
    return start.obstacle();
  }

  private CompletableFuture<Introduction> meet(String other, Introduction own) {
    ManagedChannel channel =
        channels.computeIfAbsent(
            other, id -> machine.connect(own.getNodesOrThrow(id), Addressee.naming(id)));
    channel.resetConnectBackoff();
    CompletableFuture<Introduction> met = new CompletableFuture<>();
    var _ =
        PeerClient.meet(other, channel, own)
            .whenComplete((answer, failure) -> {
              if (failure == null && answer.getNodeId().equals(other)) {
                met.complete(answer);
                return;
              }
              if (failure == null || Addressee.isWrongNode(Status.trailersFromThrowable(failure))) {
                channel.enterIdle();
              }
              met.completeExceptionally(new IOException(describe(answer, failure)));
            });
    return met;
  }

  private static String describe(Introduction answer, @Nullable Throwable failure) {
    return failure == null
        ? "node " + answer.getNodeId() + " answers at its address"
        : CallFailures.describe(Status.fromThrowable(failure).asRuntimeException());
  }

  /** What the client port serves. */
  public List<BindableService> services() {
    return Stream.of(
            service(start::meet), new AdminGrpc.AdminImplBase() {}, new KvGrpc.KvImplBase() {})
        .<BindableService>map(service -> () -> ServerInterceptors.intercept(service, this))
        .toList();
  }

  static BindableService service(UnaryOperator<Introduction> answer) {
    return new FoundersGrpc.FoundersImplBase() {
      @Override
      public void meet(Introduction caller, StreamObserver<Introduction> out) {
        out.onNext(answer.apply(caller));
        out.onCompleted();
      }
    };
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Peer peer = Peer.of(call.getAttributes());
    boolean mayBeNode = peer instanceof Peer.Node || peer instanceof Peer.Plaintext;
    if (mayBeNode
        && FoundersGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    String why = "node " + nodeId + " has an empty data directory, and waits";
    StatusRuntimeException refusal =
        KvErrors.toStatus(
            KvErrors.refused(
                Reason.UNAVAILABLE,
                peer instanceof Peer.Anonymous ? why : why + ": " + obstacle()));
    call.close(refusal.getStatus(), refusal.getTrailers());
    return new ServerCall.Listener<>() {};
  }

  @Override
  public void close() {
    loop.close();
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
