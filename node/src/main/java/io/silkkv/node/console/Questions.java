package io.silkkv.node.console;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.grpc.Status;
import io.silkkv.node.rpc.NodeChannels;
import io.silkkv.router.Link;
import io.silkkv.router.SoloGroups;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ConsoleGrpc;
import io.silkkv.v1.ExplainPlacementRequest;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GetVitalsRequest;
import io.silkkv.v1.PlacementGrpc;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Vitals;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What a console asks of the nodes. Thread-safe. */
public record Questions(String self, VitalsService own, NodeChannels channels)
    implements ClusterConsole.Sources {
  private static final long SECONDS = 3;

  @Override
  public CompletableFuture<Vitals> vitals(String nodeId) {
    if (nodeId.equals(self)) {
      return CompletableFuture.completedFuture(own.vitals());
    }
    return answer(
            ConsoleGrpc.newFutureStub(channel(nodeId))
                .withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
                .getVitals(GetVitalsRequest.getDefaultInstance()))
        .exceptionallyCompose(
            failure ->
                Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                    ? ofOlderRelease(nodeId)
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Vitals> ofOlderRelease(String nodeId) {
    return answer(
            AdminGrpc.newFutureStub(channel(nodeId))
                .withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
                .getNodeStatus(GetNodeStatusRequest.newBuilder().setGroupsOnly(true).build()))
        .thenApply(SoloGroups::fillIn)
        .thenApply(
            status -> Vitals.newBuilder().setStatus(status.toBuilder().clearReplicas()).build());
  }

  @Override
  public CompletableFuture<PlacementReport> placement(boolean withShards) {
    return answer(
        PlacementGrpc.newFutureStub(channels.channel(self, Link.BULK))
            .withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
            .explainPlacement(
                ExplainPlacementRequest.newBuilder().setWithoutShards(!withShards).build()));
  }

  /** A transfer that fills the other link must not make a node look dead. */
  private Channel channel(String nodeId) {
    return channels.channel(nodeId, Link.SHORT);
  }

  private static <T> CompletableFuture<T> answer(ListenableFuture<T> call) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    Futures.addCallback(
        call,
        new FutureCallback<T>() {
          @Override
          public void onSuccess(@Nullable T result) {
            answer.complete(result);
          }

          @Override
          public void onFailure(Throwable failure) {
            answer.completeExceptionally(failure);
          }
        },
        Runnable::run);
    return answer;
  }
}
