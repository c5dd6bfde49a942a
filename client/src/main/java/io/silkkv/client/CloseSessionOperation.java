package io.silkkv.client;

import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ends a session in all shards that now hold keys of the one where it began. A failure is harmless:
 * the session then expires.
 */
final class CloseSessionOperation extends Operation<Boolean> {
  private final CloseSession request;
  private final Shard range;
  private final @Nullable CloseSessionOperation parent;
  private int openParts;

  /**
   * @param request without a key
   * @param range the shard as it was when the session began
   */
  CloseSessionOperation(CloseSession request, Shard range, long deadlineNanos) {
    this(request, range, deadlineNanos, null);
  }

  private CloseSessionOperation(
      CloseSession request,
      Shard range,
      long deadlineNanos,
      @Nullable CloseSessionOperation parent) {
    super(deadlineNanos, 0);
    this.request = request.toBuilder().setKey(range.start()).build();
    this.range = range;
    this.parent = parent;
    ofTheClient();
  }

  @Override
  Shard target(ShardMap map) {
    return map.find(range.start());
  }

  @Override
  @Nullable List<Operation<Boolean>> split(ShardMap map) {
    List<Shard> heirs = map.overlapping(range.start(), range.end());
    if (heirs.size() == 1) {
      return null;
    }
    List<Operation<Boolean>> parts = new ArrayList<>();
    for (Shard heir : heirs) {
      parts.add(new CloseSessionOperation(request, heir, deadlineNanos(), this));
    }
    openParts = parts.size();
    return parts;
  }

  @Override
  @Nullable Operation<?> parent() {
    return parent;
  }

  @Override
  @Nullable Runnable partEnded() {
    return --openParts > 0 ? null : () -> future().complete(true);
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    call.setWrite(WriteRequest.newBuilder().setHeader(header).setCloseSession(request));
  }

  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasWrite();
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
    return "close-session";
  }
}
