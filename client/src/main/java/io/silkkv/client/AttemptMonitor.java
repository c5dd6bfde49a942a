package io.silkkv.client;

import io.silkkv.router.ShardMap;

/**
 * Decides when an unanswered attempt is retried. It must tell a busy node from a dead one, since
 * resets, polls and retries would only add to a backlog. A node counts as alive while anything
 * arrives from it. How long the client waits for that, and for each reply, follows from one
 * estimate: the latency of the call's {@link CallWindow}.
 *
 * <p>Three limits follow each other. A <em>quiet</em> connection is worth one of the {@link
 * Scouts}. In <em>doubt</em> the client polls the map, for the calls that no scout has helped. A
 * <em>silent</em> connection is given up.
 *
 * <p>A {@link WatchStream} is judged by the same limits, from the moment at which its node owes it
 * a message.
 *
 * <p>A call with a short deadline reaches none of these limits. So the time for which the calls
 * before it went unanswered counts too, and a series of short calls acts like one long call.
 *
 * <p>Confined to the I/O thread.
 */
final class AttemptMonitor {
  /** After this part of its timeout, and a multiple of the latency, a connection is quiet. */
  private static final int QUIET_PART = 50;

  private static final int QUIET_LATENCIES = 3;

  /** After this part of its timeout, the client doubts that an attempt's leader still leads. */
  private static final int DOUBT_PART = 8;

  /** An attempt may take this many times the latency, and as many times its usual timeout. */
  private static final int EXTENSION = 4;

  /** What to do about an attempt that has no reply yet. */
  enum Verdict {
    WAIT,
    /** Wait, but look for another way: nothing has come over its connection for a moment. */
    QUIET,
    /** Retry: the call has a better way by now. */
    BYPASSED,
    /** Retry: its node answers only other calls. */
    TIMED_OUT,
    /** Retry, and give up the connection: nothing has come over it for a whole timeout. */
    SILENT
  }

  private final ClientOptions options;
  private final NodeStreams streams;
  private final RouteCache routes;
  private final NodeSelector nodes;
  private final MapLoader loader;

  AttemptMonitor(
      ClientOptions options,
      NodeStreams streams,
      RouteCache routes,
      NodeSelector nodes,
      MapLoader loader) {
    this.options = options;
    this.streams = streams;
    this.routes = routes;
    this.nodes = nodes;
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

  /** The time without a sign of life after which an open connection is quiet. */
  long quietNanos(Attempt attempt, long now) {
    // A short attempt timeout is for finding dead nodes. A sound one has hiccups all the same.
    long usual =
        Math.max(
            attempt.operation().attemptNanos(options), KvClientBuilder.ATTEMPT_TIMEOUT.toNanos());
    return Math.max(usual / QUIET_PART, QUIET_LATENCIES * attempt.window().latencyNanos(now));
  }

  /**
   * For watches. A node throttles none of their messages, so a long timeout counts only in part.
   */
  private long watchTimeoutNanos() {
    long usual = KvClientBuilder.ATTEMPT_TIMEOUT.toNanos();
    return Math.clamp(options.attemptNanos(), usual, 2 * usual);
  }

  /** How long a message for watches may be overdue without a verdict. Its latency is unknown. */
  long watchDoubtNanos() {
    return watchTimeoutNanos() / DOUBT_PART;
  }

  /** How long a call waits before the client doubts its route. */
  long doubtNanos(Attempt attempt, long now) {
    long usual = attempt.operation().attemptNanos(options);
    return Math.clamp(2 * attempt.window().latencyNanos(now), usual / DOUBT_PART, usual / 2);
  }

  /**
   * Call it once per tick for each attempt.
   *
   * @param listened false just after a pause of this thread, when replies may wait to be read
   */
  Verdict judge(Attempt attempt, long now, boolean listened) {
    Operation<?> operation = attempt.operation();
    long usual = operation.attemptNanos(options);
    long waited = attempt.waitedNanos(now);
    long silence = timeoutNanos(operation, attempt.window().latencyNanos(now));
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
    boolean quiet = listened && operation.wantedNode() == null && isQuiet(attempt, waited, now);
    if (quiet && (isDeposed(attempt) || isCutOff(attempt))) {
      return Verdict.BYPASSED;
    }
    long unserved = Math.max(waited, attempt.window().stalledNanos(now));
    if (unserved >= usual / DOUBT_PART && attempt.needsLeader()) {
      if (isDeposed(attempt) || isAtSlowFollower(attempt, now)) {
        return Verdict.BYPASSED;
      }
      long doubt = doubtNanos(attempt, now);
      if (unserved >= doubt && !attempt.window().answeredSince(now - doubt)) {
        loader.refreshIfOlderThan(usual / DOUBT_PART);
      }
    }
    return quiet ? Verdict.QUIET : Verdict.WAIT;
  }

  /** Returns {@code WAIT}, {@code QUIET} or {@code SILENT}. */
  Verdict judge(WatchStream stream, long now) {
    long overdue = stream.overdueNanos(now);
    if (overdue >= watchTimeoutNanos()) {
      return Verdict.SILENT;
    }
    long doubt = watchDoubtNanos();
    return overdue >= doubt && !streams.heardSince(stream.node(), now - doubt)
        ? Verdict.QUIET
        : Verdict.WAIT;
  }

  /** A new connection has its handshakes first, which the latency does not show. */
  private boolean isQuiet(Attempt attempt, long waited, long now) {
    NodeStream stream = attempt.stream();
    long limit = stream.isEstablished() ? quietNanos(attempt, now) : 2 * doubtNanos(attempt, now);
    return (waited >= limit || stream.isSilentSince(now - limit))
        && !streams.heardSince(stream, now - limit);
  }

  /** Whether it was sent to a leader that leads no more. */
  private boolean isDeposed(Attempt attempt) {
    String leader = routes.leaderOf(attempt.shard());
    return attempt.nodeId().equals(attempt.awaitedLeader())
        && leader != null
        && !leader.equals(attempt.nodeId());
  }

  /** Whether its node has proved unreachable, and another replica has not. */
  private boolean isCutOff(Attempt attempt) {
    ShardMap map = routes.map();
    return map != null
        && !streams.isUsable(attempt.stream().address())
        && nodes.besides(map, attempt, 0) != null;
  }

  /**
   * Attempts at a slow follower would keep their window full while the leader is idle. A sound one
   * passes them on as soon as it knows that leader, so it gets the time for that. Else the new
   * leader would have the backlog of its election twice.
   */
  private boolean isAtSlowFollower(Attempt attempt, long now) {
    String leader = attempt.isAtFollower() ? routes.reachableLeader(attempt.shard()) : null;
    boolean isBetter =
        leader != null
            && !leader.equals(attempt.nodeId())
            && (attempt.isFallback() || !leader.equals(attempt.awaitedLeader()));
    return isBetter && attempt.bypassableNanos(now) >= doubtNanos(attempt, now);
  }
}
