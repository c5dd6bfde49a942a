package io.silkkv.node.serve.rpc.commit;

import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.JoinedChanges;
import io.silkkv.router.KvErrors;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import org.jspecify.annotations.Nullable;

/**
 * A batch that is written in the place of its caller's. The changes of each key are joined if the
 * batch would be too large, or if they are to commute, which only a key's one change does. Below
 * feature level 10 no change commutes, so the batch asks for its counters.
 */
final class RewrittenBatch extends PendingCall {
  private final PendingCall asked;
  private final JoinedChanges changes;

  private RewrittenBatch(PendingCall asked, JoinedChanges changes, WriteRequest batch) {
    super(StreamCall.newBuilder().setWrite(batch).build(), asked);
    this.asked = asked;
    this.changes = changes;
  }

  /**
   * The call to serve instead; null if the batch stays as it is, or its call has been answered.
   *
   * @param fault of the batch as it is
   */
  static @Nullable PendingCall of(
      PendingCall call, @Nullable ErrorDetail fault, ShardMap map, CallWork work) {
    WriteRequest request = call.write();
    if (fault == null ? !request.getSkipCounters() : fault.getReason() != Reason.BATCH_TOO_LARGE) {
      return null;
    }
    JoinedChanges changes = new JoinedChanges(request);
    boolean counts = request.getSkipCounters() && !FeatureLevel.isCurrent(map);
    WriteRequest batch =
        counts ? changes.request().toBuilder().clearSkipCounters().build() : changes.request();
    return (counts || changes.isShorter()) && work.admit(call) && call.hold()
        ? new RewrittenBatch(call, changes, batch)
        : null;
  }

  /** Why some node could not apply a batch; null if all can. */
  static @Nullable ErrorDetail unsupported(WriteRequest batch, ShardMap map) {
    if (FeatureLevel.isCurrent(map)) {
      return null;
    }
    for (Mutation change : batch.getMutationsList()) {
      if (change.hasBoundedIncrement() || change.hasMax() || change.hasMin()) {
        return KvErrors.badField(
            Reason.UNSUPPORTED,
            "mutations",
            "max, min and increments with a bound need feature level 10: upgrade all nodes");
      }
    }
    return null;
  }

  @Override
  protected void deliver(StreamReply.Builder reply) {
    if (hasTimeline()) {
      asked.endsWith(this);
    }
    if (reply.hasError()) {
      reply.setError(changes.expand(reply.getError()));
    } else {
      reply.setWrite(changes.expand(reply.getWrite()));
      if (asked.write().getSkipCounters()) {
        reply.getWriteBuilder().clearCounters();
      }
    }
    asked.answer(reply);
  }
}
