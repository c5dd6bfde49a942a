package io.silkkv.client;

import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.EstimateRequest;
import io.silkkv.v1.EstimateResponse;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.function.Function;

/** Asks what a range holds. The leader of its first key gathers the answer. */
final class EstimateOperation<T> extends Operation<T> {
  private final EstimateRequest request;
  private final Function<EstimateResponse, T> outcome;

  EstimateOperation(
      EstimateRequest request, Function<EstimateResponse, T> outcome, long deadlineNanos) {
    super(deadlineNanos, request.getSerializedSize());
    this.request = request;
    this.outcome = outcome;
  }

  @Override
  Shard target(ShardMap map) {
    return map.find(request.getRange().getStart());
  }

  @Override
  boolean namesShard() {
    return false;
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    call.setEstimate(request.toBuilder().setHeader(header));
  }

  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasEstimate();
  }

  @Override
  T decode(StreamReply reply) {
    return outcome.apply(reply.getEstimate());
  }

  @Override
  String name() {
    return "estimate";
  }
}
