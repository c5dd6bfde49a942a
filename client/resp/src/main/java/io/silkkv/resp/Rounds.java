package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link JobBatch} as one <em>round</em>, an atomic step in the cluster: it repeats {@link
 * RoundAttempt}s until one succeeds. A job batch that cannot succeed as a whole runs in two halves,
 * one after the other.
 *
 * <p>Confined to the event loop, on which the client must complete its futures.
 */
final class Rounds {
  /**
   * How long a job may wait while the jobs ahead make no progress, and then for conflicts to end.
   */
  static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  static final Reply WAITED_TOO_LONG =
      Reply.error("TRYAGAIN the command waited too long for earlier ones, and was not run");

  private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);
  private static final Duration OVERLOAD_PAUSE = Duration.ofMillis(10);
  private static final Duration WARNING_PAUSE = Duration.ofSeconds(1);

  /** After this many conflicts, a round asks other gateways to yield. */
  private static final int LOSSES_TO_QUEUE = 2;

  /** After this many, jobs on different keys part, because most may have no conflict. */
  private static final int LOSSES_TO_HALVE = 4;

  private final RoundAttempt.Context context;
  private final KeyTurns turns;
  private final GatewayContext shared;
  private long nextWarningNanos;

  Rounds(AsyncKvClient client, WatchRegistry watches, KeyTurns turns, GatewayContext shared) {
    this.context =
        new RoundAttempt.Context(
            client, new RoundReader(client, shared.values(), shared::nanos), watches, shared);
    this.turns = turns;
    this.shared = shared;
    this.nextWarningNanos = shared.nanos();
  }

  /** Ends when all jobs have their replies, and never with a failure. */
  CompletableFuture<Void> run(List<Job> jobs) {
    shared.metrics().round();
    return run(jobs, newDeadline(), 0);
  }

  private long newDeadline() {
    return shared.nanos() + MAX_WAIT_NANOS;
  }

  private CompletableFuture<Void> run(List<Job> jobs, long deadline, int losses) {
    List<String> keys = JobBatch.keysOf(jobs);
    var attempt = new RoundAttempt(context, jobs, keys, deadline);
    return (JobBatch.onlyRead(jobs) ? attempt.run() : inTurn(attempt, keys, losses))
        .thenCompose(replies ->
            replies.isEmpty()
                ? retry(jobs, keys, deadline, losses + 1)
                : answer(jobs, replies.get()))
        .exceptionallyCompose(failure -> recover(jobs, deadline, Refusal.cause(failure)));
  }

  private CompletableFuture<Void> answer(List<Job> jobs, List<Reply> replies) {
    for (int i = 0; i < replies.size(); i++) {
      jobs.get(i).reply.complete(replies.get(i));
    }
    if (replies.size() == jobs.size()) {
      return CompletableFuture.completedFuture(null);
    }
    return run(jobs.subList(replies.size(), jobs.size()), newDeadline(), 0);
  }

  private CompletableFuture<Optional<List<Reply>>> inTurn(
      RoundAttempt attempt, List<String> keys, int losses) {
    return turns
        .await(keys, losses >= LOSSES_TO_QUEUE)
        .thenCompose(turn ->
            attempt
                .run()
                .whenComplete((replies, failure) ->
                    turn.end(attempt.wasConditional(), failure == null && replies.isEmpty())));
  }

  private CompletableFuture<Void> retry(
      List<Job> jobs, List<String> keys, long deadline, int losses) {
    shared.metrics().conflict();
    if (shared.nanos() - deadline > 0) {
      return fail(
          jobs,
          Reply.error("TRYAGAIN others kept changing the command's keys, and it was not run"));
    }
    // No pause: the winner's next write would be under way when it ends, and win again.
    return losses >= LOSSES_TO_HALVE && jobs.stream().anyMatch(job -> job.keys.size() < keys.size())
        ? inHalves(jobs, deadline, losses)
        : run(jobs, deadline, losses);
  }

  private CompletableFuture<Void> inHalves(List<Job> jobs, long deadline, int losses) {
    int half = jobs.size() / 2;
    return run(jobs.subList(0, half), deadline, losses)
        .thenCompose(done ->
            run(
                jobs.subList(half, jobs.size()),
                jobs.get(half - 1).madeProgress() ? newDeadline() : deadline,
                losses));
  }

  private CompletableFuture<Void> recover(List<Job> jobs, long deadline, Throwable failure) {
    boolean inTime = shared.nanos() - deadline < 0;
    if (inTime && Refusal.isOverload(failure)) {
      return shared.after(OVERLOAD_PAUSE).thenCompose(over -> run(jobs, deadline, 0));
    }
    boolean refused =
        failure instanceof Refusal
            || (failure instanceof KvException call
                && !call.maybeApplied()
                && call.reason() != ErrorReason.DEADLINE_EXCEEDED);
    Job first = jobs.get(0);
    if (refused && jobs.size() > 1) {
      // No job may fail for another's size or lack of a permission.
      return inTime ? inHalves(jobs, deadline, 0) : fail(jobs, WAITED_TOO_LONG);
    } else if (jobs.size() == 1
        && first.kind == Job.Kind.DELETE
        && !shared.settings().atomicDeletes()
        && first.keys.size() > 1
        && Refusal.isTooLarge(failure)) {
      return deleteInHalves(first);
    }
    return fail(jobs, Refusal.replyTo(failure));
  }

  private static CompletableFuture<Void> fail(List<Job> jobs, Reply error) {
    jobs.forEach(job -> job.reply.complete(error));
    return CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> deleteInHalves(Job whole) {
    if (shared.nanos() - nextWarningNanos >= 0) {
      nextWarningNanos = shared.nanos() + WARNING_PAUSE.toNanos();
      LOG.warn(
          "A DEL or UNLINK of at least {} keys exceeds the limits of a transaction, and is not atomic. Use --atomic-deletes to refuse such commands",
          whole.keys.size());
    }
    shared.metrics().splitDelete();
    List<Job> halves = whole.halves.get();
    return delete(halves.get(0))
        .thenCompose(first ->
            first.isError()
                ? CompletableFuture.completedFuture(first)
                : delete(halves.get(1)).thenApply(second -> total(first, second)))
        .thenAccept(whole.reply::complete);
  }

  private CompletableFuture<Reply> delete(Job piece) {
    return run(List.of(piece)).thenCompose(done -> piece.reply);
  }

  private static Reply total(Reply first, Reply second) {
    String text = ((Reply.Line) second).text();
    if (second.isError()) {
      return Refusal.partlyDeleted(second);
    }
    return Reply.of(Long.parseLong(((Reply.Line) first).text()) + Long.parseLong(text));
  }
}
