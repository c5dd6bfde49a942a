package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.net.Refusal;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;

/**
 * Holds back an acknowledgement until its entries are durable. Ratis answers at once for entries
 * that are in its cache, so a request that is repeated on a new connection overtakes the fsync of
 * the first. That is rare, and Ratis has no signal for it: a thread of the pool polls.
 *
 * @param durableIndex of one group; empty while that stops
 */
record AckGuard(Supplier<OptionalLong> durableIndex, Executor pool) {
  private static final long POLL_NANOS = 1_000_000;

  /** About a second; then the leader is asked to send the entries again. */
  private static final int POLLS = 1_000;

  /** Completes with what may be sent in place of Ratis' reply. Never blocks. */
  CompletableFuture<AppendEntriesReplyProto> whenTrue(AppendEntriesReplyProto reply) {
    return reply.getMatchIndex() < 0 || durableIndex.get().orElse(-1) >= reply.getMatchIndex()
        ? CompletableFuture.completedFuture(reply)
        : CompletableFuture.supplyAsync(() -> awaitSync(reply), pool);
  }

  private AppendEntriesReplyProto awaitSync(AppendEntriesReplyProto reply) {
    for (int polls = 0; ; polls++) {
      long durable =
          durableIndex
              .get()
              .orElseThrow(() -> new CompletionException(new Refusal("the group stops")));
      if (durable >= reply.getMatchIndex()) {
        return reply;
      }
      if (polls == POLLS) {
        return reply.toBuilder()
            .setResult(AppendEntriesReplyProto.AppendResult.INCONSISTENCY)
            .setNextIndex(durable + 1)
            .setMatchIndex(-1)
            .build();
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
