package io.silkkv.node.serve.rpc.wait;

import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.transaction.LockQueue;
import io.silkkv.node.serve.transaction.LockQueue.Outcome;
import io.silkkv.node.serve.transaction.LockWaitBudget;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Locks.Held;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Makes calls wait in the {@link LockQueue}, for as long as their {@link LockWaitBudget} lasts. A
 * read that waits long is routed again, since its shard may have another leader or owner by now.
 * Thread-safe.
 */
public record LockWaits(LockQueue queue, CallWork work, Consumer<PendingCall> route) {
  /** A caller that comes back at once would find the same queue. */
  private static final int CONFLICT_RETRY_MILLIS = 100;

  /** Runs an admitted read once the locks have ended. */
  public void read(List<Held> locks, PendingCall call, long shardId, Runnable read) {
    var _ = awaited(locks, call, shardId, read);
  }

  /**
   * Like {@link #read}, for locks that others would join again and again: younger prepares of the
   * keys wait until the read has begun.
   */
  public void readAhead(
      List<Held> locks, Access keys, PendingCall call, long shardId, Runnable read) {
    CompletableFuture<?> begun = awaited(locks, call, shardId, read);
    Runnable leave = queue.holdBack(shardId, keys, beganNanos(call));
    var _ = begun.whenComplete((done, failure) -> leave.run());
  }

  private CompletableFuture<?> awaited(
      List<Held> locks, PendingCall call, long shardId, Runnable read) {
    // A request of a few bytes may wait for all the locks of a shard.
    call.reserveValues((long) locks.size() * Footprint.ITEM_BYTES);
    if (!call.hold()) {
      return CompletableFuture.allOf();
    }
    work.enter(call, Stage.LOCK);
    long limit =
        Math.min(LockQueue.checkAfterNanos(call.retries()), waitBudgetNanos(call, work.now()));
    return queue
        .await(locks, Math.max(0, limit))
        .thenAccept(ended -> {
          work.enter(call, Stage.OTHER);
          if (ended) {
            work.run(call, shardId, read);
          } else if (call.retries() == 0 || waitBudgetNanos(call, work.now()) > 0) {
            routeAgain(call);
          } else {
            call.fail(refusal(call, queue.report().describe(shardId, locks)));
          }
          call.letGo();
        });
  }

  /** See {@link LockQueue#wouldOvertake}. */
  public boolean wouldOvertake(PendingCall call, Replica replica, Command prepare) {
    return queue.wouldOvertake(replica.shardId(), prepare, beganNanos(call));
  }

  /**
   * Proposes a write when it has its turn.
   *
   * @return its result, or {@code Locked} when it must start over. Fails with {@link
   *     CallRefusedException} when it can wait no longer
   */
  public CompletableFuture<CommandResult> write(
      PendingCall call,
      Replica replica,
      Command command,
      Supplier<CompletableFuture<CommandResult>> propose) {
    work.enter(call, Stage.LOCK);
    return queue
        .inTurn(
            replica, command, beganNanos(call), () -> waitBudgetNanos(call, work.now()), propose)
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.Refused refused) {
            throw new CallRefusedException(refusal(call, refused.why()));
          }
          return outcome instanceof Outcome.Logged logged
              ? logged.result()
              : new CommandResult.Locked();
        });
  }

  /** Starts a call over that has changed nothing. */
  public void routeAgain(PendingCall call) {
    if (!call.isAnswered()) {
      call.startOver(work.now());
      route.accept(call);
    }
  }

  private static ErrorDetail refusal(PendingCall call, String why) {
    return call.call().hasPart()
        ? KvErrors.retryLater(Reason.CONFLICT, CONFLICT_RETRY_MILLIS, why + "; retry later")
        : KvErrors.refused(Reason.DEADLINE_EXCEEDED, why + "; retry later");
  }

  /** How much longer a call may wait for locks. */
  public static long waitBudgetNanos(PendingCall call, long nowNanos) {
    return call.isAnswered()
        ? 0
        : new LockWaitBudget(beganNanos(call), call.deadlineNanos())
            .nanosLeft(nowNanos, call.call().getPart().getHoldsLocks());
  }

  /** A part that has not left its coordinator shares the arrival of the whole call. */
  public static long beganNanos(PendingCall call) {
    return call.arrivalNanos()
        - (call.header().getHops() == 0 ? 0 : call.call().getPart().getAgeNanos());
  }
}
