package io.silkkv.client;

import io.silkkv.router.Plural;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.List;
import java.util.Optional;

/** Reads several keys as of one moment. The leader of the first key's shard gathers them. */
final class SnapshotGetOperation extends Operation<List<Optional<KvEntry>>> {
  private final BatchGetRequest request;

  SnapshotGetOperation(BatchGetRequest request, long deadlineNanos) {
    super(deadlineNanos, request.getSerializedSize());
    this.request = request;
  }

  @Override
  Shard target(ShardMap map) {
    return map.find(request.getKeys(0));
  }

  @Override
  void fill(StreamCall.Builder call, RequestHeader header) {
    call.setSnapshotGet(request.toBuilder().setHeader(header));
  }

  @Override
  boolean accepts(StreamReply reply) {
    return reply.hasBatchGet() && reply.getBatchGet().getValuesCount() == request.getKeysCount();
  }

  @Override
  List<Optional<KvEntry>> decode(StreamReply reply) {
    return BatchGetOperation.entries(request.getKeysList(), reply.getBatchGet());
  }

  @Override
  String name() {
    return "snapshot-get";
  }

  @Override
  String what() {
    return "snapshot get of " + Plural.of(request.getKeysCount(), "key");
  }
}
