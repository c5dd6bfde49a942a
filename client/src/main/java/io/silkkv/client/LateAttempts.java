package io.silkkv.client;

/** Decides how long an attempt is waited for. Confined to the I/O thread. */
final class LateAttempts {
  /** After this part of its timeout, the client asks whether an attempt's leader still leads. */
  private static final int DOUBT_PART = 8;

  /** What to do about an attempt that has no reply yet. */
  enum Verdict {
    WAIT,
    /** Retry: another node has taken the lead. */
    DEPOSED,
    /** Retry: its node answers only other calls. */
    TIMED_OUT,
    /** Retry, and give up the connection: nothing has come over it for a whole timeout. */
    SILENT
  }

  private final ClientOptions options;
  private final NodeStreams streams;
  private final RouteCache routes;
  private final TimeoutBudget budget;

  LateAttempts(ClientOptions options, NodeStreams streams, RouteCache routes) {
    this.options = options;
    this.streams = streams;
    this.routes = routes;
    this.budget = new TimeoutBudget(options.attemptNanos());
  }

  /** The timeout of an attempt that begins now. */
  long timeoutNanos(Operation<?> operation, long now) {
    return operation.attemptNanos(options) * (operation.isUrgent() ? 1 : budget.factor(now));
  }

  /** Call it once per tick for each attempt. */
  Verdict judge(Attempt attempt, long now) {
    Operation<?> operation = attempt.operation();
    long usual = operation.attemptNanos(options);
    long waited = attempt.waitedNanos(now);
    boolean inDoubt = waited >= usual / DOUBT_PART;
    // Calls with a short deadline never reach the timeout, but their connection does.
    boolean expiresUnheard =
        now - operation.deadlineNanos() >= 0 && attempt.stream().isSilentSince(now - usual);
    if ((waited >= usual || expiresUnheard) && !streams.heardSince(attempt.stream(), now - usual)) {
      return Verdict.SILENT;
    }
    // A call that waits here for its turn would have to wait at another node too.
    if (waited >= usual && attempt.isSent()) {
      budget.overrun(now);
      if (waited >= attempt.timeoutNanos()) {
        return Verdict.TIMED_OUT;
      }
    }
    if (inDoubt && attempt.awaitedLeader() != null) {
      String leader = routes.leaderOf(attempt.shard());
      if (leader != null && !leader.equals(attempt.awaitedLeader())) {
        return Verdict.DEPOSED;
      }
      routes.refreshIfOlderThan(usual / DOUBT_PART);
    }
    return Verdict.WAIT;
  }
}
