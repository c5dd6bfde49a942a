package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;

/** Tells a node that no read will come back for a view. */
final class ReleaseViewOperation extends PinnedViewOperation<Boolean> {

  private final ByteString key;

  /**
   * @param key any key of the view's shard
   */
  ReleaseViewOperation(PinnedView view, ByteString key, long deadlineNanos) {
    super(view, deadlineNanos, 0);

    this.key = key;
  }

  @Override
  Shard target(ShardMap map) {
    return map.find(key);
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    call.setReleaseView(ReleaseViewRequest.newBuilder().setHeader(header).setView(view));
  }

  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasReleaseView();
  }

  @Override
  Boolean decode(StreamReply reply) {
    return true;
  }

  @Override
  boolean isHousekeeping() {
    return true;
  }

  @Override
  String name() {
    return "release-view";
  }
}
