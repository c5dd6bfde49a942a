package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.Range;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.router.Limits;
import io.silkkv.v1.EstimateRequest;
import io.silkkv.v1.EstimateResponse;
import io.silkkv.v1.KeyRange;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/**
 * The estimate of a range in several shards. It first asks each for its size, and then the large
 * ones for as many split points as their share calls for.
 */
public final class WideEstimate {
  /** Shards are cut so much finer than the range, because their cuts do not fall where its do. */
  private static final int FINER = 8;

  private final Pins calls;
  private final int parts;
  private final List<KeyRange> pieces;

  private WideEstimate(Pins calls, EstimateRequest request) {
    Range<Slice> range = SliceRanges.of(request.getRange());
    this.calls = calls;
    this.parts = request.getParts();
    this.pieces =
        SliceRanges.shards(calls.map(), range).stream()
            .map(shard -> SliceRanges.toWire(range.intersection(SliceRanges.of(shard))))
            .toList();
  }

  /** Answers an admitted call whose range is not empty. */
  public static void answer(PinCalls node, PendingCall call) {
    var _ =
        new WideEstimate(node.of(call), call.call().getEstimate())
            .run()
            .whenComplete((estimate, failure) -> {
              if (failure == null) {
                call.answer(StreamReply.newBuilder().setEstimate(estimate));
              } else {
                call.fail(ViewPath.error(call, CallErrors.unwrap(failure)));
              }
            });
  }

  private CompletableFuture<EstimateResponse> run() {
    return ask(piece -> 1)
        .thenCompose(sizes -> {
          long bytes = sizes.stream().mapToLong(EstimateResponse::getBytes).sum();
          EstimateResponse.Builder total =
              EstimateResponse.newBuilder()
                  .setKeys(sizes.stream().mapToLong(EstimateResponse::getKeys).sum())
                  .setBytes(bytes);
          if (parts < 2 || bytes == 0) {
            return CompletableFuture.completedFuture(total.build());
          }
          double perByte = (double) FINER * parts / bytes;
          return ask(piece -> partsOf(sizes.get(piece).getBytes() * perByte))
              .thenApply(cut -> total.addAllSplitPoints(points(sizes, cut, bytes)).build());
        });
  }

  /** 0 for a piece that is not worth cutting. */
  private static int partsOf(double share) {
    return share < 2 ? 0 : (int) Math.min(share, Limits.MAX_PARTS);
  }

  /** A piece of 0 parts is not asked. */
  private CompletableFuture<List<EstimateResponse>> ask(IntUnaryOperator partsOfPiece) {
    List<Supplier<CompletableFuture<StreamReply>>> questions = new ArrayList<>();
    for (KeyRange piece : pieces) {
      EstimateRequest.Builder question =
          EstimateRequest.newBuilder()
              .setHeader(calls.header())
              .setRange(piece)
              .setParts(partsOfPiece.applyAsInt(questions.size()));
      questions.add(() ->
          question.getParts() == 0
              ? CompletableFuture.completedFuture(StreamReply.getDefaultInstance())
              : calls.send(StreamCall.newBuilder().setEstimate(question)));
    }
    return calls
        .all(questions)
        .thenApply(
            replies -> replies.stream().map(reply -> Pins.checked(reply).getEstimate()).toList());
  }

  /** A part begins with the first stretch whose middle lies beyond the parts before it. */
  private List<ByteString> points(
      List<EstimateResponse> sizes, List<EstimateResponse> cut, long bytes) {
    List<ByteString> points = new ArrayList<>();
    double passed = 0;
    for (int i = 0; i < pieces.size(); i++) {
      List<ByteString> starts = new ArrayList<>(cut.get(i).getSplitPointsList());
      starts.addFirst(pieces.get(i).getStart());
      double stretch = (double) sizes.get(i).getBytes() / starts.size();
      for (ByteString start : starts) {
        double next = (double) bytes * (points.size() + 1) / parts;
        if (passed > 0 && stretch > 0 && passed + stretch / 2 > next) {
          points.add(start);
        }
        passed += stretch;
      }
    }
    return points;
  }
}
