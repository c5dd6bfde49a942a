package io.silkkv.client;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Takes the outcome of each attempt: a reply, an error or a timeout. It updates what the client
 * knows of routes and load, and then ends the call or leaves it to {@link Retries}. Confined to the
 * I/O thread.
 */
final class ReplyHandler implements NodeStream.Replies {
  private final CallContext context;
  private final ActiveCalls calls;
  private final CallSender sender;
  private final Scouts scouts;
  private final Retries retries;

  ReplyHandler(
      CallContext context,
      ActiveCalls calls,
      CallSender sender,
      Scouts scouts,
      RetryPolicy retryPolicy) {
    this.context = context;
    this.calls = calls;
    this.sender = sender;
    this.scouts = scouts;
    this.retries = new Retries(context, calls, sender, retryPolicy);
  }

  @Override
  public void replied(Attempt attempt, StreamReply reply) {
    if (attempt.isAbandoned()) {
      return;
    }
    Operation<?> operation = attempt.operation();
    boolean served = !reply.hasError() && operation.accepts(reply);
    String leader = leaderIn(reply, attempt, served);
    if (leader != null && context.routes().ledBy(attempt.shard(), leader)) {
      context.loader().refresh();
    }
    Attempt bypassed = attempt.isScout() ? operation.attempt() : null;
    if (bypassed != null && (served || (leader != null && !leader.equals(bypassed.nodeId())))) {
      scouts.found(attempt, bypassed, leader);
    }
    if (!served) {
      refused(attempt, reply, leader);
      return;
    }
    if (bypassed != null) {
      bypassed.stream().abandon(bypassed);
      context.windows().leave(bypassed);
      operation.endScout(true);
      operation.begin(attempt);
    }
    calls.dropScout(operation);

    boolean byNewLeader =
        leader != null && attempt.needsLeader() && !leader.equals(attempt.awaitedLeader());
    context.windows().answered(attempt, reply.getSerializedSize(), byNewLeader);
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

  /** The leader that a reply shows; null if it shows none, or only the one that was expected. */
  private @Nullable String leaderIn(StreamReply reply, Attempt attempt, boolean served) {
    if (!reply.getLeaderNodeId().isEmpty()) {
      return reply.getLeaderNodeId();
    }
    // A node names the leader unless it leads. An address that is not the map's may be any node's.
    return served
            && attempt.isAtFollower()
            && attempt.operation().namesShard()
            && context.routes().isAddressOf(attempt.nodeId(), attempt.stream().address())
        ? attempt.nodeId()
        : null;
  }

  private void refused(Attempt attempt, StreamReply reply, @Nullable String leader) {
    if (!reply.hasError()) {
      failed(attempt, misfit(attempt, reply));
    } else if (leader == null) {
      failed(attempt, reply.getError());
    } else {
      failed(attempt, retries.ofFollower(attempt, reply.getError()));
      if (leader.equals(attempt.nodeId())) {
        // It had forwarded the call, and has been elected since.
        attempt.operation().avoid(null);
      }
    }
  }

  @Override
  public void failed(Attempt attempt, ErrorDetail failure) {
    if (!attempt.isAbandoned()) {
      context.streams().failed(attempt.stream());
      attemptFailed(attempt, failure);
    }
  }

  private void attemptFailed(Attempt attempt, ErrorDetail failure) {
    Operation<?> operation = attempt.operation();
    if (attempt.isScout()) {
      operation.endScout(Retries.isUnclear(failure));
      return;
    }
    context.windows().failed(attempt, failure);
    context.streams().unserved(attempt, failure.getReason());
    Attempt scout = operation.scout();
    if (scout == null) {
      retries.after(attempt, failure);
    } else {
      operation.failed(failure, Retries.isUnclear(failure));
      operation.endScout(false);
      operation.begin(scout);
      scout.enterWindow();
    }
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
            + (verdict == AttemptMonitor.Verdict.BYPASSED
                ? " had not answered when a better way was found"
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
      if (verdict == AttemptMonitor.Verdict.BYPASSED) {
        // Routes and reachability say where it goes.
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
