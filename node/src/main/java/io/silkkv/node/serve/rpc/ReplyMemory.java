package io.silkkv.node.serve.rpc;

import io.silkkv.node.net.admission.Account;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.router.Limits;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The memory of one gRPC call's replies, from their answer until the connection has their bytes and
 * charges those. Thread-safe.
 *
 * @param loop of the connection
 */
record ReplyMemory(Account account, Executor loop, CallCounters counters, CallGuard guard) {
  /** A reply and what is reserved for it. */
  record Reserved(StreamReply reply, Account.Reservation memory) {}

  /**
   * Counts the answer of a call and reserves for it. Values that have no reservation yet, such as
   * those from another node, are replaced by OVERLOADED when there is no memory for them.
   */
  Reserved reserve(PendingCall call, StreamReply.Builder answer) {
    Account.Reservation memory = account.open();
    if (answer.hasError()) {
      answer.setError(guard.masked(answer.getError(), call.call()));
    }
    StreamReply reply = answer.build();
    long bytes = Footprint.of(reply);
    if (bytes <= Footprint.SMALL_REPLY_BYTES
        || call.isWrite()
        || reply.hasError()
        || call.valueBytes() > 0) {
      memory.add(bytes);
    } else if (!memory.tryAdd(bytes)) {
      reply = answer.setError(account.pool().overloaded()).build();
      memory.add(Footprint.of(reply));
    }
    long read = call.valueBytes();
    if (read >= Limits.ALONE_BYTES && reply.getError().getReason() == Reason.OVERLOADED) {
      account.wastedBytes().addAndGet(read);
      afterThisTurn(() -> account.wastedBytes().addAndGet(-read));
    }
    counters.count(call, guard.caller(), answer);
    counters.attribute(call, guard.caller(), reply);
    guard.charge(reply);
    return new Reserved(reply, memory);
  }

  /** gRPC has encoded the replies. Its task that hands them to the connection runs before ours. */
  void sent(List<Reserved> replies) {
    afterThisTurn(() -> replies.forEach(reply -> reply.memory().close()));
  }

  private void afterThisTurn(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException stopping) {
      task.run();
    }
  }
}
