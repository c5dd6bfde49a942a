package io.silkkv.client;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import java.util.concurrent.TimeUnit;

/**
 * Takes the outcome of each attempt: a reply, an error or a timeout. It updates what the client
 * knows of routes and load, and then ends the call or leaves it to {@link Retries}. Confined to the
 * I/O thread.
 */
final class ReplyHandler implements NodeStream.Replies {
  private final CallContext context;
  private final ActiveCalls calls;
  private final CallSender sender;
  private final Retries retries;

  ReplyHandler(CallContext context, ActiveCalls calls, CallSender sender, RetryPolicy retryPolicy) {
    this.context = context;
    this.calls = calls;
    this.sender = sender;
    this.retries = new Retries(context, calls, sender, retryPolicy);
  }

  @Override
  public void replied(Attempt attempt, StreamReply reply) {
    if (attempt.isAbandoned()) {
      return;
    }
    boolean namesLeader = !reply.getLeaderNodeId().isEmpty();
    if (namesLeader && context.routes().ledBy(attempt.shard(), reply.getLeaderNodeId())) {
      context.loader().refresh();
    }
    if (reply.hasError()) {
      ErrorDetail error = reply.getError();
      failed(attempt, namesLeader ? retries.ofFollower(attempt, error) : error);
      return;
    }
    Operation<?> operation = attempt.operation();
    if (!operation.accepts(reply)) {
      failed(attempt, misfit(attempt, reply));
      return;
    }

    context.windows().answered(attempt);
    context.streams().served(attempt, reply);
    context.budget().succeeded(operation);
    if (operation instanceof WriteOperation<?> write && write.ticket() != null) {
      context.sessions().known(write.ticket());
      if (write.advance(context.now())) {
        context.sessions().finish(write.ticket());
        write.setTicket(null);
        context.loop().execute(() -> sender.dispatch(write));
        return;
      }
      write.answered();
    }

    context.streams().markReachable(attempt.stream().address());
    calls.finish(operation, operation.completion(reply));
  }

  @Override
  public void failed(Attempt attempt, ErrorDetail failure) {
    if (!attempt.isAbandoned()) {
      context.streams().failed(attempt.stream());
      attemptFailed(attempt, failure);
    }
  }

  private void attemptFailed(Attempt attempt, ErrorDetail failure) {
    context.windows().failed(attempt, failure);
    context.streams().unserved(attempt, failure.getReason());
    retries.after(attempt, failure);
  }

  /** Repeats a call, unless it has ended. A silent node is avoided from now on. */
  void giveUp(Attempt attempt, AttemptMonitor.Verdict verdict) {
    NodeStream stream = attempt.stream();
    long millis =
        TimeUnit.NANOSECONDS.toMillis(
            verdict == AttemptMonitor.Verdict.TIMED_OUT
                ? attempt.timeoutNanos()
                : attempt.operation().attemptNanos(context.options()));
    String why =
        "node "
            + attempt.nodeId()
            + (verdict == AttemptMonitor.Verdict.DEPOSED
                ? " had not answered when the leader changed"
                : " did not answer within " + millis + " ms");
    if (!attempt.hasEnded()) {
      Applied applied = attempt.isSent() ? Applied.MAYBE : Applied.NEVER;
      stream.abandon(attempt);
      // Other nodes would only forward the calls of a busy leader back to it.
      boolean busy =
          verdict == AttemptMonitor.Verdict.TIMED_OUT
              && attempt.nodeId().equals(attempt.awaitedLeader());
      Reason reason = busy ? Reason.DEADLINE_EXCEEDED : Reason.UNAVAILABLE;
      if (verdict == AttemptMonitor.Verdict.TIMED_OUT) {
        attempt.operation().chargeToken();
      }
      attemptFailed(attempt, KvErrors.detail(reason, applied, why));
      if (verdict == AttemptMonitor.Verdict.DEPOSED) {
        // The node that forwarded the call may be the new leader.
        attempt.operation().avoid(null);
      }
    }
    if (verdict == AttemptMonitor.Verdict.SILENT) {
      context.streams().markUnreachable(stream.address());
      stream.reset(why);
    }
  }

  private static ErrorDetail misfit(Attempt attempt, StreamReply reply) {
    return KvErrors.detail(
        Reason.INTERNAL,
        Applied.MAYBE,
        "node "
            + attempt.nodeId()
            + " answered a "
            + attempt.operation().what()
            + " with a "
            + reply.getReplyCase()
            + " that does not fit");
  }
}
