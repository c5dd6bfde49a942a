package io.silkkv.node.serve.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.HistoryGrpc;
import io.silkkv.v1.HistoryPage;
import io.silkkv.v1.KeepHistoryRequest;
import io.silkkv.v1.KeepHistoryResponse;
import io.silkkv.v1.ReadHistoryRequest;
import io.silkkv.v1.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** {@code silkkv.v1.History}: what the watches of other nodes need of this one. */
final class HistoryService extends HistoryGrpc.HistoryImplBase {
  private final ClusterNodes nodes;
  private final Executor loop;

  HistoryService(ClusterNodes nodes, Executor loop) {
    this.nodes = nodes;
    this.loop = loop;
  }

  @Override
  public void keep(KeepHistoryRequest request, StreamObserver<KeepHistoryResponse> out) {
    serve(out, () -> nodes.keepHere(request));
  }

  @Override
  public void read(ReadHistoryRequest request, StreamObserver<HistoryPage> out) {
    serve(out, () -> nodes.read(nodes.self(), request.getShardId(), request.getAfter()));
  }

  private <R> void serve(StreamObserver<R> out, Supplier<CompletableFuture<R>> work) {
    // With a handler, what is sent to a caller that went away is dropped instead of thrown.
    ((ServerCallStreamObserver<R>) out).setOnCancelHandler(() -> {});
    var _ =
        CompletableFuture.completedFuture(work)
            .thenComposeAsync(Supplier::get, loop)
            .whenCompleteAsync(
                (reply, failure) -> {
                  if (failure == null) {
                    out.onNext(reply);
                    out.onCompleted();
                  } else if (KvErrors.fromStatus(failure).getReason() == Reason.CONFLICT) {
                    out.onError(KvErrors.toStatus(KvErrors.fromStatus(failure)));
                  } else {
                    String why = String.valueOf(failure.getMessage());
                    out.onError(KvErrors.toStatus(KvErrors.refused(Reason.UNAVAILABLE, why)));
                  }
                },
                loop);
  }
}
