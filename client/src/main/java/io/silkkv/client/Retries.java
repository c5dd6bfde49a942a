package io.silkkv.client;

import io.silkkv.router.KvErrors;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;

/**
 * Follows the {@link RetryPolicy} after a failed attempt: corrects the route or the session, and
 * has the call sent again or ended. Confined to the I/O thread.
 */
final class Retries {
  private final ActiveCalls calls;
  private final CallSender sender;
  private final ClientLoop loop;
  private final RouteCache routes;
  private final MapLoader loader;
  private final WriteSessions sessions;
  private final RetryPolicy retryPolicy;

  Retries(CallContext context, ActiveCalls calls, CallSender sender, RetryPolicy retryPolicy) {
    this.calls = calls;
    this.sender = sender;
    this.loop = context.loop();
    this.routes = context.routes();
    this.loader = context.loader();
    this.sessions = context.sessions();
    this.retryPolicy = retryPolicy;
  }

  /** Ends a call's present attempt, and takes the call's next step. */
  void after(Attempt attempt, ErrorDetail failure) {
    Operation<?> operation = attempt.operation();
    ShardMap map = routes.map();
    operation.endAttempt();
    if (operation.isObsolete() || map == null) {
      calls.finish(operation, () -> {});
      return;
    }
    RetryPolicy.Advice advice = RetryPolicy.advice(failure.getReason());
    boolean unclear = isUnclear(failure);
    operation.failed(failure, unclear);
    if (!unclear && operation instanceof WriteOperation<?> write && write.ticket() != null) {
      write.ticket().settle();
    }
    switch (advice) {
      case FAIL -> calls.refuse(operation, failure);
      case NEW_ROUTE -> reroute(operation, attempt, map, failure);
      case OTHER_NODE -> {
        // A late leader still leads. Other nodes would only forward its calls to it.
        if (!attempt.isAbandoned()) {
          routes.suspect(attempt.nodeId());
        }
        loader.refresh();
        operation.avoid(attempt.nodeId());
        if (operation instanceof ViewOperation<?>) {
          calls.refuse(operation, KvErrors.refused(Reason.VIEW_EXPIRED, failure.getMessage()));
        } else {
          retry(operation, failure);
        }
      }
      case SECOND_OPINION -> {
        if (2 * operation.deniedBy(attempt.nodeId()) > attempt.shard().replicas().size()) {
          calls.refuse(operation, failure);
        } else {
          retry(operation, failure);
        }
      }
      case OTHER_REPLICA -> {
        operation.staleNodes().add(attempt.nodeId());
        operation.avoid(null);
        retry(operation, failure);
      }
      case LATER -> {
        if (failure.getReason() == Reason.NO_LEADER) {
          // The node may be cut off from those that know one.
          loader.refresh();
        }
        if (failure.getReason() == Reason.OVERLOADED
            || failure.getReason() == Reason.DEADLINE_EXCEEDED) {
          operation.chargeToken();
        }
        operation.avoid(null);
        retry(attempt, failure);
      }
      case NEW_SESSION -> renewSession(operation, failure);
    }
  }

  /** Whether a failed attempt may have been applied. A session that is gone tells nothing new. */
  static boolean isUnclear(ErrorDetail failure) {
    return failure.getApplied() != Applied.NEVER && failure.getReason() != Reason.SESSION_EXPIRED;
  }

  /** The error of a reply that has named the leader. */
  ErrorDetail ofFollower(Attempt attempt, ErrorDetail error) {
    // What an error says of the leader would count for the whole group.
    ErrorDetail.Builder rest = error.toBuilder().clearLeaderNodeId();
    if (error.getReason() == Reason.OVERLOADED
        && attempt.needsLeader()
        && routes.reachableLeader(attempt.shard()) != null) {
      // A follower's load is no reason to wait, or to send fewer calls to the leader.
      rest.setReason(Reason.NOT_LEADER).clearRetryAfterMillis();
    } else if (error.getReason() == Reason.UNAVAILABLE) {
      // It had forwarded the call to the leader before, and nothing is wrong with itself.
      rest.setReason(Reason.NOT_LEADER);
    }
    return rest.build();
  }

  private void reroute(Operation<?> operation, Attempt attempt, ShardMap map, ErrorDetail failure) {
    // All calls in flight are refused together, and the first refusal heals the map for the rest.
    boolean healed =
        !operation.target(map).equals(attempt.shard()) || routes.patch(attempt.shard(), failure);
    boolean wrongNode = !healed && failure.getReason() != Reason.STALE_EPOCH;
    operation.avoid(wrongNode ? attempt.nodeId() : null);
    if (!healed && failure.getReason() != Reason.NOT_LEADER) {
      long delay = retryPolicy.delayNanos(operation, failure);
      later(operation, failure, delay, () -> loader.await(operation));
      return;
    }
    if (!healed) {
      loader.refresh();
    }
    retry(attempt, failure);
  }

  /**
   * When no attempt before may have applied the write, it starts over under a new session; else
   * only the application can tell whether to repeat it.
   */
  private void renewSession(Operation<?> operation, ErrorDetail failure) {
    if (operation instanceof WriteOperation<?> write && !operation.maybeApplied()) {
      WriteSessions.Ticket ticket = write.ticket();
      if (ticket != null && write.renewTicket()) {
        sessions.expire(ticket);
        sessions.finish(ticket);
        retry(operation, failure);
        return;
      }
    }
    calls.refuse(operation, failure);
  }

  /** A node holds a call while it waits for a leader, and that time is backoff enough. */
  private void retry(Attempt attempt, ErrorDetail failure) {
    Operation<?> operation = attempt.operation();
    long delay = retryPolicy.delayNanos(operation, failure);
    if (failure.getReason() == Reason.NO_LEADER || failure.getReason() == Reason.NOT_LEADER) {
      delay = Math.max(0, delay - (calls.now() - attempt.sinceNanos()));
    }
    later(operation, failure, delay, () -> sender.dispatch(operation));
  }

  private void retry(Operation<?> operation, ErrorDetail failure) {
    long delay = retryPolicy.delayNanos(operation, failure);
    later(operation, failure, delay, () -> sender.dispatch(operation));
  }

  private void later(Operation<?> operation, ErrorDetail failure, long delayNanos, Runnable next) {
    operation.blocked(failure);
    if (delayNanos == 0) {
      // Not from here: a caller may be in the middle of a list of failures.
      loop.execute(next);
    } else if (delayNanos >= operation.deadlineNanos() - calls.now()) {
      calls.expire(operation);
    } else {
      loop.schedule(next, delayNanos);
    }
  }
}
