package io.silkkv.node.rpc;

import com.google.protobuf.ByteString;
import io.silkkv.node.latency.Stage;
import io.silkkv.node.transaction.LockQueue;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Latch;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Makes calls wait in the {@link LockQueue}. One that waits long is routed again, since its shard
 * may have another leader or owner by now. Thread-safe.
 */
final class LockWaits {
  /** Of a call's first wait. Each further one is so much longer, up to {@link #LONGEST} times. */
  private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int LONGEST = 10;

  /** A refusal must beat the deadline, which would leave the outcome of a write unknown. */
  private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final LockQueue queue;
  private final ReadWork work;
  private final LongSupplier nanoTime;
  private final Consumer<PendingCall> route;

  LockWaits(LockQueue queue, ReadWork work, LongSupplier nanoTime, Consumer<PendingCall> route) {
    this.queue = queue;
    this.work = work;
    this.nanoTime = nanoTime;
    this.route = route;
  }

  /** Reads once the locks have ended that are in the way now. Later ones cannot matter. */
  void read(PendingCall call, Replica replica, Runnable read) {
    Locks locks = replica.locks();
    List<Latch> latches = locks.isEmpty() ? List.of() : locks.inTheWayOf(keysRead(call.call()));
    if (latches.isEmpty()) {
      work.run(call, replica.shardId(), read);
    } else if (work.admit(call) && call.hold()) {
      work.enter(call, Stage.LOCK);
      var unused =
          queue
              .await(latches, limitNanos(call))
              .thenAccept(
                  ended -> {
                    work.enter(call, Stage.OTHER);
                    if (ended) {
                      work.run(call, replica.shardId(), read);
                    } else {
                      stillLocked(call, replica.shardId());
                    }
                    call.letGo();
                  });
    }
  }

  private static Access keysRead(StreamCall call) {
    if (call.hasScan()) {
      ByteString end = call.getScan().getEnd();
      return Access.reading(
          Bytes.slice(call.getScan().getStart()),
          Bytes.slice(end.isEmpty() ? Limits.BEHIND_ALL_KEYS : end));
    }
    List<ByteString> keys =
        call.hasGet() ? List.of(call.getGet().getKey()) : call.getBatchGet().getKeysList();
    return Access.reading(keys.stream().map(Bytes::slice).toList());
  }

  /** See {@link LockQueue#wouldOvertake}. */
  boolean wouldOvertake(Replica replica, Command prepare) {
    return queue.wouldOvertake(replica.shardId(), prepare);
  }

  /** See {@link LockQueue#inTurn}. */
  CompletableFuture<CommandResult> write(
      PendingCall call,
      Replica replica,
      Command command,
      Supplier<CompletableFuture<CommandResult>> propose) {
    work.enter(call, Stage.LOCK);
    return queue.inTurn(
        replica, Access.of(command), command.step() != null, limitNanos(call), propose);
  }

  /** A call that has changed nothing has waited for its limit. */
  void stillLocked(PendingCall call, long shardId) {
    long now = nanoTime.getAsLong();
    if (call.deadlineNanos() - now < 2 * MARGIN_NANOS) {
      call.fail(
          KvErrors.refused(
              Reason.DEADLINE_EXCEEDED,
              "a key in shard "
                  + shardId
                  + " is locked by a transaction that has not ended in time; retry"));
    } else if (!call.isAnswered()) {
      call.startOver(now);
      route.accept(call);
    }
  }

  private long limitNanos(PendingCall call) {
    long left = call.deadlineNanos() - nanoTime.getAsLong();
    return Math.min(
        WAIT_NANOS * Math.min(LONGEST, call.retries() + 1L),
        Math.max(left / 2, left - MARGIN_NANOS));
  }
}
