package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.OpenViewResponse;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import org.jspecify.annotations.Nullable;

/** Asks a node for a view: the node of the previous run, or else the leader of the first key. */
final class OpenViewOperation extends Operation<OpenViewResponse> {
  private final ByteString key;
  private @Nullable PinnedView previous;

  OpenViewOperation(ByteString key, @Nullable PinnedView previous, long deadlineNanos) {
    super(deadlineNanos, 0);
    this.key = key;
    this.previous = previous;
  }

  @Override
  Shard target(ShardMap map) {
    ErrorDetail failure = lastFailure();
    if (failure != null && RetryPolicy.mayBeOfTheNode(failure.getReason())) {
      previous = null;
    }
    return map.find(key);
  }

  @Override
  boolean namesShard() {
    return false;
  }

  @Override
  @Nullable String wantedNode() {
    return previous == null ? null : previous.getNodeId();
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    OpenViewRequest.Builder request = OpenViewRequest.newBuilder().setHeader(header);
    if (previous != null) {
      request.setPrevious(previous);
    }
    call.setOpenView(request);
  }

  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasOpenView();
  }

  @Override
  OpenViewResponse decode(StreamReply reply) {
    return reply.getOpenView();
  }

  @Override
  String name() {
    return "open-view";
  }
}
