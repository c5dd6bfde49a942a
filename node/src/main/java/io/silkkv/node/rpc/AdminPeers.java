package io.silkkv.node.rpc;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.member.Peers;
import io.silkkv.router.Feature;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Link;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.SoloGroups;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.JoinClusterRequest;
import io.silkkv.v1.JoinClusterResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RefreshShardMapRequest;
import io.silkkv.v1.RefreshShardMapResponse;
import io.silkkv.v1.TransferLeadershipRequest;
import io.silkkv.v1.TransferLeadershipResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks other nodes through {@code silkkv.v1.Admin}. Thread-safe. */
public record AdminPeers(NodeChannels channels) implements Peers {
  private static final Logger LOG = LoggerFactory.getLogger(AdminPeers.class);
  private static final long SHORT_SECONDS = 2;
  private static final GetNodeStatusRequest GROUPS_ONLY =
      GetNodeStatusRequest.newBuilder().setGroupsOnly(true).build();

  /** A transfer waits until the target has caught up. */
  private static final long TRANSFER_SECONDS = 15;

  @Override
  public CompletableFuture<Optional<NodeStatus>> status(NodeInfo node) {
    return this.<NodeStatus>ask(
            node, SHORT_SECONDS, (admin, out) -> admin.getNodeStatus(GROUPS_ONLY, out))
        .handle((status, failure) -> Optional.ofNullable(status).map(SoloGroups::fillIn));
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
            from, TRANSFER_SECONDS, (admin, out) -> admin.transferLeadership(request, out))
        .handle((response, failure) -> failure == null);
  }

  @Override
  public void hint(NodeInfo node) {
    var unused =
        this.<RefreshShardMapResponse>ask(
            node,
            SHORT_SECONDS,
            (admin, out) ->
                admin.refreshShardMap(RefreshShardMapRequest.getDefaultInstance(), out));
  }

  @Override
  public CompletableFuture<Boolean> join(NodeInfo asked, NodeInfo joining) {
    JoinClusterRequest request =
        JoinClusterRequest.newBuilder()
            .setNode(joining.toProto())
            .setSupportedFeatureLevel(Feature.SUPPORTED_LEVEL)
            .build();
    return this.<JoinClusterResponse>ask(
            asked, SHORT_SECONDS, (admin, out) -> admin.joinCluster(request, out))
        .handle(
            (response, failure) -> {
              ErrorDetail detail = failure == null ? null : KvErrors.fromStatus(failure);
              if (detail != null && detail.getReason() == Reason.INVALID_ARGUMENT) {
                throw new IllegalArgumentException(detail.getMessage(), failure);
              }
              return detail == null;
            });
  }

  private <R> CompletableFuture<R> ask(
      NodeInfo node, long seconds, BiConsumer<AdminGrpc.AdminStub, StreamObserver<R>> call) {
    return unary(
        node.nodeId(),
        out ->
            call.accept(
                AdminGrpc.newStub(channels.channel(node.nodeId(), Link.SHORT))
                    .withDeadlineAfter(seconds, TimeUnit.SECONDS),
                out));
  }

  /** The answer to a call; it also fails when the node has left the map. */
  static <R> CompletableFuture<R> unary(String nodeId, Consumer<StreamObserver<R>> call) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    try {
      call.accept(new One<>(nodeId, answer));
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
