package io.silkkv.node.rpc;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.placement.FigurePolls;
import io.silkkv.router.Link;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.ExplainPlacementRequest;
import io.silkkv.v1.GetFiguresRequest;
import io.silkkv.v1.GetFiguresResponse;
import io.silkkv.v1.PlacementGrpc;
import io.silkkv.v1.PlacementReport;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Asks other nodes through {@code silkkv.v1.Placement}. Thread-safe. */
public record PlacementPeers(NodeChannels channels) implements FigurePolls.Source {
  /** A survey may read index blocks from a busy disk. */
  private static final long FIGURES_SECONDS = 10;

  private static final long EXPLAIN_SECONDS = 2;

  @Override
  public CompletableFuture<Optional<GetFiguresResponse>> figures(
      NodeInfo node, GetFiguresRequest what) {
    return this.<GetFiguresResponse>ask(
            node.nodeId(), FIGURES_SECONDS, (stub, out) -> stub.getFigures(what, out))
        .handle((figures, failure) -> Optional.ofNullable(figures));
  }

  CompletableFuture<PlacementReport> explain(String nodeId, ExplainPlacementRequest request) {
    return ask(nodeId, EXPLAIN_SECONDS, (stub, out) -> stub.explainPlacement(request, out));
  }

  private <R> CompletableFuture<R> ask(
      String nodeId,
      long seconds,
      BiConsumer<PlacementGrpc.PlacementStub, StreamObserver<R>> call) {
    return AdminPeers.unary(
        nodeId,
        out ->
            call.accept(
                PlacementGrpc.newStub(channels.channel(nodeId, Link.BULK))
                    .withDeadlineAfter(seconds, TimeUnit.SECONDS),
                out));
  }
}
