package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import org.jspecify.annotations.Nullable;

/**
 * Asks a node for a view: the node of the previous run, or else the leader of the first key. A new
 * view is opened by its first read, once all nodes know how.
 */
final class OpenViewOperation<T> extends Operation<OpenViewOperation.Opened<T>> {
  private final ByteString key;
  private final @Nullable Operation<T> first;
  private final boolean snapshot;
  private OpenViewRequest request;

  /** The read that the present attempt makes; null if it only opens. */
  private @Nullable Operation<T> reading;

  /**
   * A view that is open.
   *
   * @param first the answer to its first read; null if that is still to be made
   */
  record Opened<T>(PinnedView view, int leaseMillis, @Nullable T first) {}

  /**
   * @param first only makes the request and reads the reply, and is never started
   */
  OpenViewOperation(
      ByteString key, OpenViewRequest request, @Nullable Operation<T> first, long deadlineNanos) {
    super(deadlineNanos, first == null ? request.getSerializedSize() : first.weight());
    this.key = key;
    this.request = request;
    this.first = first;
    this.snapshot = request.getRangesCount() > 0;
  }

  boolean isSnapshot() {
    return snapshot;
  }

  @Override
  Shard target(ShardMap map) {
    ErrorDetail failure = lastFailure();
    if (failure != null && RetryPolicy.mayBeOfTheNode(failure.getReason())) {
      request = request.toBuilder().clearPrevious().build();
    }
    reading = !request.hasPrevious() && FeatureLevel.isCurrent(map) ? first : null;
    return reading == null ? map.find(key) : reading.target(map);
  }

  @Override
  boolean namesShard() {
    return false;
  }

  @Override
  @Nullable String wantedNode() {
    return request.hasPrevious() ? request.getPrevious().getNodeId() : null;
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    if (reading == null) {
      call.setOpenView(request.toBuilder().setHeader(header));
      return;
    }
    reading.fill(call, header);
    if (call.hasScan()) {
      call.getScanBuilder().clearView().setOpenView(true);
    } else {
      call.getBatchGetBuilder().setOpenView(true);
    }
  }

  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasOpenView()
        || (first != null
            && first.accepts(reply)
            && (reply.getScan().hasView() || reply.getBatchGet().hasView()));
  }

  @Override
  Opened<T> decode(StreamReply reply) {
    if (first == null || reply.hasOpenView()) {
      return new Opened<>(
          reply.getOpenView().getView(), reply.getOpenView().getLeaseMillis(), null);
    }
    T found = first.decode(reply);
    return reply.hasScan()
        ? new Opened<>(reply.getScan().getView(), reply.getScan().getLeaseMillis(), found)
        : new Opened<>(reply.getBatchGet().getView(), reply.getBatchGet().getLeaseMillis(), found);
  }

  @Override
  String name() {
    return first == null ? "open-view" : first.name();
  }

  @Override
  String what() {
    return first == null ? "opening of a snapshot" : first.what() + " in a view";
  }
}
