package io.silkkv.client;

/**
 * Decides when an unanswered attempt is retried. It must tell a busy node from a dead one, since
 * resets, polls and retries would only add to a backlog. A node counts as alive while anything
 * arrives from it. How long the client waits for that, and for each reply, follows from one
 * estimate: the latency of the call's {@link CallWindow}.
 *
 * <p>A call with a short deadline reaches none of these limits. So the time for which the calls
 * before it went unanswered counts too, and a series of short calls acts like one long call.
 *
 * <p>Confined to the I/O thread.
 */
final class AttemptMonitor {
  /** After this part of its timeout, the client doubts that an attempt's leader still leads. */
  private static final int DOUBT_PART = 8;

  /** An attempt may take this many times the latency, and as many times its usual timeout. */
  private static final int EXTENSION = 4;

  /** What to do about an attempt that has no reply yet. */
  enum Verdict {
    WAIT,
    /** Retry: another node has become the leader, or the leader is within reach again. */
    DEPOSED,
    /** Retry: its node answers only other calls. */
    TIMED_OUT,
    /** Retry, and give up the connection: nothing has come over it for a whole timeout. */
    SILENT
  }

  private final ClientOptions options;
  private final NodeStreams streams;
  private final RouteCache routes;
  private final MapLoader loader;

  AttemptMonitor(ClientOptions options, NodeStreams streams, RouteCache routes, MapLoader loader) {
    this.options = options;
    this.streams = streams;
    this.routes = routes;
    this.loader = loader;
  }

  /** The timeout of an attempt that begins now. */
  long timeoutNanos(Operation<?> operation, CallWindow window, long now) {
    return timeoutNanos(operation, window.latencyNanos(now));
  }

  private long timeoutNanos(Operation<?> operation, long latency) {
    long usual = operation.attemptNanos(options);
    return operation.isUrgent() ? usual : Math.max(usual, EXTENSION * Math.min(usual, latency));
  }

  /** Call it once per tick for each attempt. */
  Verdict judge(Attempt attempt, long now) {
    Operation<?> operation = attempt.operation();
    long usual = operation.attemptNanos(options);
    long latency = attempt.window().latencyNanos(now);
    long waited = attempt.waitedNanos(now);
    long silence = timeoutNanos(operation, latency);
    boolean expired = now - operation.deadlineNanos() >= 0;
    // Only a call that is late or given up resets a connection, which may just have been idle.
    boolean late = expired || waited >= usual / DOUBT_PART || operation.isObsolete();
    if ((waited >= silence || (late && attempt.stream().isSilentSince(now - silence)))
        && !streams.heardSince(attempt.stream(), now - silence)) {
      return Verdict.SILENT;
    }
    // A call that is queued here would have to wait at another node too. What came just after the
    // call may be the last message of a dead node, which a timeout would make seem slow.
    if (waited >= attempt.timeoutNanos()
        && attempt.isSent()
        && streams.heardSince(attempt.stream(), now - usual + usual / DOUBT_PART)) {
      return Verdict.TIMED_OUT;
    }
    if (expired
        && attempt.needsLeader()
        && !streams.heardSince(attempt.stream(), attempt.sinceNanos())) {
      loader.refreshAround(attempt.stream().address(), usual / DOUBT_PART);
    }
    long unserved = Math.max(waited, attempt.window().stalledNanos(now));
    if (unserved >= usual / DOUBT_PART && attempt.needsLeader()) {
      if (isDeposed(attempt) || canBeBypassed(attempt)) {
        return Verdict.DEPOSED;
      }
      // At most half a timeout: no election ends sooner.
      long doubt = Math.max(usual / DOUBT_PART, Math.min(usual / 2, 2 * latency));
      if (unserved >= doubt && !attempt.window().answeredSince(now - doubt)) {
        loader.refreshIfOlderThan(usual / DOUBT_PART);
      }
    }
    return Verdict.WAIT;
  }

  private boolean isDeposed(Attempt attempt) {
    String awaited = attempt.awaitedLeader();
    String leader = routes.leaderOf(attempt.shard());
    return awaited != null && leader != null && !leader.equals(awaited);
  }

  /** Attempts at a slow follower would keep their window full while the leader is idle. */
  private boolean canBeBypassed(Attempt attempt) {
    String leader = attempt.isFallback() ? routes.reachableLeader(attempt.shard()) : null;
    return leader != null && !leader.equals(attempt.nodeId());
  }
}
