package io.silkkv.node.serve.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.ConditionFailed;
import io.silkkv.raftsm.command.CommandResult.Locked;
import io.silkkv.raftsm.command.CommandResult.Moved;
import io.silkkv.raftsm.command.CommandResult.Prepared;
import io.silkkv.raftsm.command.CommandResult.Refused;
import io.silkkv.raftsm.command.CommandResult.Rejected;
import io.silkkv.raftsm.command.CommandResult.Repeated;
import io.silkkv.raftsm.command.CommandResult.SessionExpired;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep.Abort;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Forget;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.Reason;
import io.silkkv.v1.Session;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Coordinates the two-phase commit of one call across shards. The call is cut into parts, and each
 * <em>attempt</em> asks the parts to prepare. A part's vote is an entry in its shard's Raft log.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>An attempt is committed exactly if all its parts have logged a yes. No coordinator and no
 *       timeout decides that, so any node that learns the votes comes to the same outcome.
 *   <li>An attempt asks each part at most once. So it can never commit once a part has refused for
 *       certain, or was left out.
 *   <li>An attempt that writes is aborted only if it cannot commit by (2), or after a part has
 *       logged a no. While all its votes are yes or unknown, it asks the parts' logs ({@link
 *       Decisions#inquire}), where a missing vote becomes a no.
 *   <li>At most one attempt of a call commits. After one that has committed, or may have, another
 *       begins only if the call has a session, whose record answers it as a repeat.
 *   <li>The caller hears "never applied" only if no attempt can have committed. With a session, it
 *       hears of a failed condition only once the session's record has that failure, so that no
 *       other copy of the call can succeed later.
 *   <li>Contended parts wait for their locks one by one, in key order. That order prevents
 *       deadlocks; {@link LockQueue} ends the waits that leave it.
 * </ol>
 *
 * <p>At first all parts are asked at once, and a lock is a no. Later attempts begin with the parts
 * that have met one. The {@link TransactionPlan#decider} is asked last, unless it has met a lock
 * that it could not wait for.
 *
 * <p>Why: a classic coordinator logs its decision before it answers, which costs a second round of
 * consensus. Here the votes are the decision, so a call that wants no versions is answered after
 * one round, and the {@link IntentResolver} can take over from a coordinator that is dead or only
 * slow. The price is (3) and (4): a shard forgets a commit once all shards have it, so a later no
 * does not tell an attempt that failed from one that others have finished.
 *
 * <p>Confined to the event loop of the call.
 */
final class TwoPhaseCommit {
  private static final int MAX_ATTEMPTS = 100;

  private static final int RETRY_MILLIS = 20;

  /**
   * So many parts that met a lock in one attempt are asked one by one from then on. Two rivals for
   * hundreds of shards need to queue only at the first.
   */
  private static final int CONTENDED_PER_ATTEMPT = 8;

  /** From another shard's node, these would make a client avoid this one, or route wrongly. */
  private static final Set<Reason> OF_A_NODE =
      Set.of(Reason.NOT_LEADER, Reason.SHUTTING_DOWN, Reason.UNAVAILABLE, Reason.TOO_MANY_HOPS);

  private final Transactions node;
  private final Calls.ForClient calls;
  private final TransactionPlan plan;

  /**
   * The parts that are asked one by one: {@link TransactionPlan#askedSingly}, and those that met a
   * lock.
   */
  private final BitSet contended;

  private int attempts;

  /** Whether an attempt is committed, or may have been committed and forgotten by others. */
  private boolean doubt;

  TwoPhaseCommit(Transactions node, Calls.ForClient calls, TransactionPlan plan) {
    this.node = node;
    this.calls = calls;
    this.plan = plan;
    this.contended = plan.askedSingly();
  }

  /** Completes as {@link Transactions#commit} says. */
  CompletableFuture<Answer> run() {
    assert !doubt || plan.options().session() != null : "only a session finds an earlier commit";
    if (attempts == MAX_ATTEMPTS || (attempts > 0 && calls.waitBudgetNanos() <= 0)) {
      return fail(
          KvErrors.retryLater(
              Reason.CONFLICT,
              RETRY_MILLIS,
              "other transactions kept these keys locked through "
                  + attempts
                  + " attempts; retry"));
    }
    for (PartSpan span : plan.spans()) {
      if (node.silent().isSilent(span.first())) {
        return runIfBack(span.first());
      }
    }
    attempts++;
    return ask(node.attempts().next(), new AttemptVotes(plan), 0);
  }

  /**
   * Sends a step without effect to a silent shard first. An attempt would lock keys in healthy
   * shards, and might not learn its outcome until that shard is back.
   */
  private CompletableFuture<Answer> runIfBack(Slice key) {
    SilentShards silent = node.silent();
    silent.asked(key);
    CompletableFuture<Boolean> back =
        calls
            .send(new Forget(List.of(node.attempts().next()), key), request())
            .thenApply(answer -> {
              if (answer instanceof Answer.Logged) {
                silent.answered(key);
              }
              return !silent.isSilent(key);
            });
    Duration timeout = Duration.ofNanos(Math.max(0, calls.waitBudgetNanos()));
    return then(
        node.loop().within(timeout, back.copy()).exceptionally(late -> false),
        answers ->
            answers
                ? run()
                : fail(
                    KvErrors.retryLater(
                        Reason.NO_LEADER,
                        RETRY_MILLIS,
                        "the transaction needs " + SilentShards.describe(silent.shardOf(key)))));
  }

  /** Asks the next contended part from an index on, or after the last of them all others. */
  private CompletableFuture<Answer> ask(TransactionAttempt attempt, AttemptVotes votes, int from) {
    int next = contended.nextSetBit(from);
    while (next >= 0 && !votes.needs(next)) {
      next = contended.nextSetBit(next + 1);
    }
    if (next < 0) {
      return askTogether(attempt, votes);
    }
    int part = next;
    return then(
        prepare(attempt, part, false),
        vote -> {
          votes.add(part, vote);
          return ask(attempt, votes, part + 1);
        });
  }

  /** Asks all other parts but the decider, a {@link Transactions#window} of them at a time. */
  private CompletableFuture<Answer> askTogether(TransactionAttempt attempt, AttemptVotes votes) {
    Map<Integer, CompletableFuture<Answer>> asked = new TreeMap<>();
    for (int part = 0; part < plan.parts().size() && asked.size() < node.window(); part++) {
      if (votes.needs(part) && part != plan.decider()) {
        CompletableFuture<Answer> vote = prepare(attempt, part, false);
        asked.put(part, vote);
        if (vote.isDone() && vote.join().is(Locked.class)) {
          // The attempt has failed, and further locks would only be in the way of others.
          break;
        }
      }
    }
    if (asked.isEmpty()) {
      return askDecider(attempt, votes);
    }
    return then(
        CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new)),
        all -> {
          asked.forEach((part, vote) -> votes.add(part, vote.join()));
          return askTogether(attempt, votes);
        });
  }

  private CompletableFuture<Answer> askDecider(TransactionAttempt attempt, AttemptVotes votes) {
    int decider = plan.decider();
    if (decider < 0 || !votes.needs(decider)) {
      return count(attempt, votes);
    }
    return then(
        prepare(attempt, decider, votes.areYes()),
        vote -> {
          votes.add(decider, vote);
          return count(attempt, votes);
        });
  }

  private CompletableFuture<Answer> prepare(
      TransactionAttempt attempt, int index, boolean decides) {
    boolean holdsLocks = decides || contended.previousSetBit(index - 1) >= 0;
    // A wait at the last part keeps the key order, and saves a turn that was long waited for.
    boolean savesTurn = holdsLocks && index == plan.parts().size() - 1;
    return calls.send(
        plan.prepare(attempt, index, decides),
        request()
            .setWrite(plan.parts().get(index).write())
            .setWait(decides || savesTurn || contended.get(index))
            .setAgeNanos(calls.ageNanos())
            .setHoldsLocks(holdsLocks));
  }

  private CompletableFuture<Answer> count(TransactionAttempt attempt, AttemptVotes votes) {
    for (Map.Entry<Integer, Answer> vote : votes.byPart().entrySet()) {
      if (vote.getValue() instanceof Answer.Failed failed && lacksLeader(failed.error())) {
        node.silent().asked(plan.spans().get(vote.getKey()).first());
      }
    }
    List<PartSpan> held = votes.held();
    boolean writes = plan.options().writes();
    if (held.size() == plan.parts().size() && votes.areYes()) {
      return writes ? commit(attempt, Decisions.joined(votes.byPart().values())) : release(attempt);
    }
    if (held.size() == plan.parts().size() && writes) {
      return then(
          node.decisions().inquire(attempt, plan.spans()), verdict -> inquired(attempt, verdict));
    }
    // A part was left out or has refused, or the attempt only reads.
    var _ = node.decisions().abort(attempt, held);
    return refused(attempt, votes);
  }

  private static boolean lacksLeader(ErrorDetail error) {
    return error.getReason() == Reason.NO_LEADER || OF_A_NODE.contains(error.getReason());
  }

  /** The attempt is committed. Only its versions are still to come, from the second phase. */
  private CompletableFuture<Answer> commit(TransactionAttempt attempt, Prepared yes) {
    node.counts().commits().increment();
    Commit decision =
        Decisions.commitOf(attempt, plan.options().homeKey(), yes, plan.wantsVersions());
    CompletableFuture<Decisions.SecondPhase> written =
        node.decisions().commit(decision, plan.spans());
    var _ = written.thenAccept(each -> node.decisions().dropMarkers(attempt, plan.spans(), each));
    if (!plan.wantsVersions()) {
      return answer(decision.outcome());
    }
    doubt = true;
    return then(
        written,
        each -> {
          if (each.hasAllVersions()) {
            return answer(new CommandResult.Written(0, decision.counters(), each.versions()));
          }
          // An intent resolver that has dropped the commit markers has first put the versions into
          // the session.
          return each.isEverywhere() && plan.options().session() != null
              ? run()
              : fail(KvErrors.versionsPending());
        });
  }

  /** All conditions of a batch without changes have held together. */
  private CompletableFuture<Answer> release(TransactionAttempt attempt) {
    var _ = node.decisions().abort(attempt, plan.spans());
    return answer(new CommandResult.Applied(0));
  }

  /** After a no, only the session can tell an attempt that failed from one that is forgotten. */
  private CompletableFuture<Answer> inquired(TransactionAttempt attempt, Answer verdict) {
    Prepared yes = verdict.as(Prepared.class);
    if (yes != null) {
      return commit(attempt, yes);
    }
    doubt = true;
    return verdict.is(Refused.class) && plan.options().session() != null
        ? run()
        : fail(KvErrors.refused(Reason.UNAVAILABLE, "a shard's vote on the commit got lost"));
  }

  private CompletableFuture<Answer> refused(TransactionAttempt attempt, AttemptVotes votes) {
    Answer vote = votes.strongestNo();
    if (vote instanceof Answer.Failed failed && !AttemptVotes.isUnknown(vote)) {
      return fail(failed.error());
    }
    CommandResult result = vote.as(CommandResult.class);
    if (result instanceof Repeated repeated) {
      return answer(repeated.outcome());
    } else if (result instanceof ConditionFailed || result instanceof Rejected) {
      return record(attempt, result);
    } else if (result instanceof SessionExpired || result instanceof Moved) {
      return answer(result);
    }
    learn(votes);
    return run();
  }

  private void learn(AttemptVotes votes) {
    int locked = 0;
    for (Map.Entry<Integer, Answer> vote : votes.byPart().entrySet()) {
      Refused refused = vote.getValue().as(Refused.class);
      if (refused != null) {
        node.attempts().pass(refused.floor());
      } else if (vote.getValue().is(Locked.class)) {
        node.counts().conflicts().increment();
        if (locked++ < CONTENDED_PER_ATTEMPT) {
          contended.set(vote.getKey());
        }
      }
    }
  }

  /** A caller may hear of a failure only once no other attempt of its call can succeed. */
  private CompletableFuture<Answer> record(TransactionAttempt attempt, CommandResult failure) {
    Session session = plan.options().session();
    if (session == null) {
      return answer(failure);
    }
    PartRequest.Builder request = request().setWrite(WriteRequest.newBuilder().setSession(session));
    return then(
        calls.send(new Abort(attempt, plan.options().homeKey(), failure), request),
        stands -> {
          if (stands instanceof Answer.Failed failed) {
            return fail(failed.error());
          }
          return stands.is(Locked.class) ? run() : answer(((Answer.Logged) stands).result());
        });
  }

  private CompletableFuture<Answer> answer(CommandResult result) {
    // After these the call would start anew, and not know of the doubt.
    if (doubt && result instanceof Moved) {
      return fail(KvErrors.refused(Reason.UNAVAILABLE, "a shard of the commit has moved"));
    } else if (doubt && result instanceof CommandResult.Unsettled) {
      return fail(KvErrors.versionsPending());
    }
    return CompletableFuture.completedFuture(new Answer.Logged(result));
  }

  private CompletableFuture<Answer> fail(ErrorDetail cause) {
    ErrorDetail error =
        OF_A_NODE.contains(cause.getReason())
            ? KvErrors.retryLater(Reason.NO_LEADER, RETRY_MILLIS, cause.getMessage())
            : cause;
    return CompletableFuture.completedFuture(
        new Answer.Failed(
            error.toBuilder().setApplied(doubt ? Applied.MAYBE : Applied.NEVER).build()));
  }

  private PartRequest.Builder request() {
    return PartRequest.newBuilder().setHeader(calls.header());
  }

  /** Not on the thread that applies a log. From one turn of the loop, steps share their entry. */
  private <T> CompletableFuture<Answer> then(
      CompletableFuture<T> first, Function<T, CompletableFuture<Answer>> next) {
    return first.thenComposeAsync(next, calls.loop());
  }
}
