package io.silkkv.node.cluster.peer;

import io.grpc.Channel;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.platform.ReleaseVersion;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.KvErrors;
import io.silkkv.router.MapChanges;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.TrafficClass;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterIdentity;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ConsoleGrpc;
import io.silkkv.v1.DelayReport;
import io.silkkv.v1.DiagnosticsGrpc;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.ExplainPlacementRequest;
import io.silkkv.v1.FoundersGrpc;
import io.silkkv.v1.GetDelaysRequest;
import io.silkkv.v1.GetFiguresRequest;
import io.silkkv.v1.GetFiguresResponse;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.GetVitalsRequest;
import io.silkkv.v1.Introduction;
import io.silkkv.v1.JoinClusterRequest;
import io.silkkv.v1.JoinClusterResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PeerCacheGrpc;
import io.silkkv.v1.PeerHealthGrpc;
import io.silkkv.v1.PlacementGrpc;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Reason;
import io.silkkv.v1.Recording;
import io.silkkv.v1.RefreshShardMapRequest;
import io.silkkv.v1.RefreshShardMapResponse;
import io.silkkv.v1.TransferLeadershipRequest;
import io.silkkv.v1.TransferLeadershipResponse;
import io.silkkv.v1.Vitals;
import io.silkkv.v1.WarmRequest;
import io.silkkv.v1.WarmResponse;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the nodes of the shard map. A future fails when its answer does not come in time, unless its
 * method says otherwise. Thread-safe.
 */
public record PeerClient(NodeChannels channels) implements Peers {
  private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
  private static final long SHORT_SECONDS = 2;
  private static final GetNodeStatusRequest GROUPS_ONLY =
      GetNodeStatusRequest.newBuilder().setGroupsOnly(true).build();
  private static final GetShardMapRequest IDENTITY_ONLY =
      MapChanges.request(null).setIdentityOnly(true).build();

  private static final GetDelaysRequest WITH_LINKS =
      GetDelaysRequest.newBuilder().setMeasureLinks(true).build();

  /** An overloaded node is slow, but not cut off. */
  private static final long PROBE_SECONDS = 4;

  /** A transfer waits until the target has caught up. */
  private static final long TRANSFER_SECONDS = 15;

  /** A survey may read index blocks from a busy disk. */
  private static final long STATISTICS_SECONDS = 10;

  /** A node that is too old counts as down, so it gets neither replicas nor leaderships. */
  @Override
  public CompletableFuture<Optional<NodeStatus>> status(NodeInfo node) {
    return anyStatus(node)
        .thenApply(said -> said.filter(it -> !ReleaseVersion.isTooOld(it.getVersion())));
  }

  /** The version of a node, if that is too old for this one. Always completes. */
  public CompletableFuture<Optional<String>> oldVersion(NodeInfo node) {
    return anyStatus(node)
        .thenApply(said -> said.map(NodeStatus::getVersion).filter(ReleaseVersion::isTooOld));
  }

  private CompletableFuture<Optional<NodeStatus>> anyStatus(NodeInfo node) {
    return this.<NodeStatus>ask(
            node.nodeId(), SHORT_SECONDS, (admin, out) -> admin.getNodeStatus(GROUPS_ONLY, out))
        .handle((status, failure) -> Optional.ofNullable(status));
  }

  @Override
  public CompletableFuture<Boolean> transferLeadership(
      NodeInfo from, long shardId, String toNodeId) {
    TransferLeadershipRequest request =
        TransferLeadershipRequest.newBuilder()
            .setShardId(shardId)
            .setTargetNodeId(toNodeId)
            .build();
    return this.<TransferLeadershipResponse>ask(
            from.nodeId(), TRANSFER_SECONDS, (admin, out) -> admin.transferLeadership(request, out))
        .handle((response, failure) -> failure == null);
  }

  @Override
  public void hint(NodeInfo node) {
    var _ =
        this.<RefreshShardMapResponse>ask(
            node.nodeId(),
            SHORT_SECONDS,
            (admin, out) ->
                admin.refreshShardMap(RefreshShardMapRequest.getDefaultInstance(), out));
  }

  @Override
  public CompletableFuture<Boolean> join(NodeInfo asked, NodeInfo joining) {
    JoinClusterRequest request =
        JoinClusterRequest.newBuilder()
            .setNode(joining.toProto())
            .setSupportedFeatureLevel(FeatureLevel.CURRENT)
            .build();
    return this.<JoinClusterResponse>ask(
            asked.nodeId(), SHORT_SECONDS, (admin, out) -> admin.joinCluster(request, out))
        .handle((response, failure) -> {
          ErrorDetail detail = failure == null ? null : KvErrors.fromStatus(failure);
          if (detail != null && detail.getReason() == Reason.INVALID_ARGUMENT) {
            throw new IllegalArgumentException(detail.getMessage(), failure);
          }
          return detail == null;
        });
  }

  public CompletableFuture<GetShardMapResponse> shardMap(
      String nodeId, GetShardMapRequest request, long seconds) {
    return ask(nodeId, seconds, (admin, out) -> admin.getShardMap(request, out));
  }

  /**
   * The {@linkplain ShardMap#incarnationId incarnation id} in a node's shard map, whatever this
   * node's is. Nodes of every release tell it. Always completes; empty when the node has no map,
   * does not answer, or has another cluster id.
   */
  public CompletableFuture<Optional<UUID>> incarnationId(String nodeId) {
    return this.<GetShardMapResponse>ask(
            nodeId,
            SHORT_SECONDS,
            (admin, out) ->
                admin.withOption(Addressee.ANY_INCARNATION, true).getShardMap(IDENTITY_ONLY, out))
        .thenApply(answer ->
            Optional.of(ClusterIdentity.of(answer))
                .filter(theirs -> theirs.clusterId().equals(channels.clusterId()))
                .map(theirs ->
                    Objects.requireNonNullElse(theirs.incarnationId(), theirs.clusterId())))
        .exceptionally(failure -> Optional.empty());
  }

  /** Introduces this node to another. */
  public CompletableFuture<Introduction> meet(String nodeId, Introduction own) {
    return call(
        nodeId,
        TrafficClass.SHORT,
        FoundersGrpc::newStub,
        SHORT_SECONDS,
        (stub, out) -> stub.meet(own, out));
  }

  /** Introduces a node that has no shard map yet. */
  public static CompletableFuture<Introduction> meet(
      String nodeId, Channel channel, Introduction own) {
    return call(
        nodeId,
        () -> FoundersGrpc.newStub(channel).withDeadlineAfter(SHORT_SECONDS, TimeUnit.SECONDS),
        (stub, out) -> stub.meet(own, out));
  }

  /** Always completes; empty when the node does not answer. */
  public CompletableFuture<Optional<GetFiguresResponse>> statistics(
      NodeInfo node, GetFiguresRequest what) {
    CompletableFuture<GetFiguresResponse> answer =
        call(
            node.nodeId(),
            TrafficClass.BULK,
            PlacementGrpc::newStub,
            STATISTICS_SECONDS,
            (stub, out) -> stub.getFigures(what, out));
    return answer.handle((statistics, failure) -> Optional.ofNullable(statistics));
  }

  public CompletableFuture<PlacementReport> explain(
      String nodeId, ExplainPlacementRequest request, long seconds) {
    return call(
        nodeId,
        TrafficClass.BULK,
        PlacementGrpc::newStub,
        seconds,
        (stub, out) -> stub.explainPlacement(request, out));
  }

  /** On the short link: a transfer that fills the other must not make a node look dead. */
  public CompletableFuture<Vitals> vitals(String nodeId, long seconds) {
    return call(
        nodeId,
        TrafficClass.SHORT,
        ConsoleGrpc::newStub,
        seconds,
        (stub, out) -> stub.getVitals(GetVitalsRequest.getDefaultInstance(), out));
  }

  /** For the last minutes only, which are small enough for the same link. */
  public CompletableFuture<Recording> recording(
      String nodeId, GetRecordingRequest request, long seconds) {
    return call(
        nodeId,
        TrafficClass.SHORT,
        DiagnosticsGrpc::newStub,
        seconds,
        (stub, out) -> stub.getRecording(request, out));
  }

  /** An event loop answers it, however busy the node's other threads and its disks are. */
  public CompletableFuture<DelayReport> delays(String nodeId) {
    return call(
        nodeId,
        TrafficClass.SHORT,
        PeerHealthGrpc::newStub,
        PROBE_SECONDS,
        (stub, out) -> stub.getDelays(WITH_LINKS, out));
  }

  /** Tells a follower's node of hot keys. They may get lost. */
  public void warm(String nodeId, WarmRequest request) {
    var _ =
        this.<PeerCacheGrpc.PeerCacheStub, WarmResponse>call(
            nodeId,
            TrafficClass.BULK,
            PeerCacheGrpc::newStub,
            SHORT_SECONDS,
            (stub, out) -> stub.warm(request, out));
  }

  private <R> CompletableFuture<R> ask(
      String nodeId, long seconds, BiConsumer<AdminGrpc.AdminStub, StreamObserver<R>> method) {
    return call(nodeId, TrafficClass.SHORT, AdminGrpc::newStub, seconds, method);
  }

  /** It also fails when the node has left the map. */
  private <S extends AbstractStub<S>, R> CompletableFuture<R> call(
      String nodeId,
      TrafficClass link,
      Function<Channel, S> service,
      long seconds,
      BiConsumer<S, StreamObserver<R>> method) {
    return call(
        nodeId,
        () ->
            service
                .apply(channels.channel(nodeId, link))
                .withDeadlineAfter(seconds, TimeUnit.SECONDS),
        method);
  }

  /** Makes a unary call to a node, and completes with its answer. */
  public static <S, R> CompletableFuture<R> call(
      String nodeId, Supplier<S> stub, BiConsumer<S, StreamObserver<R>> method) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    try {
      method.accept(stub.get(), new One<>(nodeId, answer));
    } catch (IllegalArgumentException | IllegalStateException gone) {
      LOG.debug("{} cannot be asked", nodeId, gone);
      answer.completeExceptionally(gone);
    }
    return answer;
  }

  /** Takes the one answer of a unary call. */
  private record One<R>(String nodeId, CompletableFuture<R> answer) implements StreamObserver<R> {
    @Override
    public void onNext(R response) {
      answer.complete(response);
    }

    @Override
    public void onError(Throwable failure) {
      LOG.debug("{} does not answer as asked", nodeId, failure);
      answer.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      answer.completeExceptionally(new IllegalStateException(nodeId + " sent no answer"));
    }
  }
}
