package io.silkkv.node.rpc;

import io.grpc.stub.StreamObserver;
import io.silkkv.router.Link;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls {@code GetShardMap} at another node. */
public final class MapCall {
  private MapCall() {}

  /** The answer; fails when there is none in time. */
  public static CompletableFuture<GetShardMapResponse> ask(
      NodeChannels channels, String nodeId, GetShardMapRequest request, long seconds) {
    CompletableFuture<GetShardMapResponse> answer = new CompletableFuture<>();
    AdminGrpc.newStub(channels.channel(nodeId, Link.SHORT))
        .withDeadlineAfter(seconds, TimeUnit.SECONDS)
        .getShardMap(
            request,
            new StreamObserver<>() {
              @Override
              public void onNext(GetShardMapResponse response) {
                answer.complete(response);
              }

              @Override
              public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
              }

              @Override
              public void onCompleted() {
                answer.complete(GetShardMapResponse.getDefaultInstance());
              }
            });
    return answer;
  }
}
