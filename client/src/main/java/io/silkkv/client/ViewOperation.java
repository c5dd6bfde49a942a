package io.silkkv.client;

import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;

/**
 * A batch get or a page from a {@link KvView}. It does not wait for the view's node to come back,
 * since the function can run again at another.
 */
final class ViewOperation<T> extends PinnedViewOperation<T> {
  private final Operation<T> read;

  /**
   * @param read only makes the request and reads the reply, and is never started
   */
  ViewOperation(Operation<T> read, PinnedView view) {
    super(view, read.deadlineNanos(), read.weight());
    this.read = read;
  }

  @Override
  Shard target(ShardMap map) {
    return read.target(map);
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    read.fill(call, header);
    if (call.hasBatchGet()) {
      call.getBatchGetBuilder().setView(view);
    }
  }

  @Override
  boolean accepts(StreamReply reply) {
    return read.accepts(reply);
  }

  @Override
  T decode(StreamReply reply) {
    return read.decode(reply);
  }

  @Override
  String name() {
    return read.name();
  }

  @Override
  String what() {
    return read.what() + " in a view";
  }
}
