package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.TransactionStep.Abort;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Forget;
import io.silkkv.raftsm.command.TransactionStep.Inquire;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.command.TransactionStep.Settle;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.command.Versions;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.Intents;
import io.silkkv.raftsm.transaction.Parts;
import io.silkkv.raftsm.transaction.PreparedWrite;
import io.silkkv.raftsm.transaction.VersionReceipt;
import io.silkkv.router.Arithmetic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the steps of transactions do to a shard's intents and sessions. Not thread-safe:
 * guarded by the mutex of the shard's store.
 */
record StepApplier(Intents intents, SessionTable sessions) {
  /** From this size of a shard's intents on, a capped prepare is refused. */
  private static final long CAPPED_BYTES = 4 << 20;

  /** From this size on, a prepare that touches values is refused: one entry may commit them all. */
  private static final long TOUCHING_BYTES = 8 << 20;

  private static final CommandResult ENDED = new CommandResult.Ended(0);

  /** The yes that a part has given; null when it has not. */
  @Nullable CommandResult vote(TransactionAttempt attempt, int part) {
    Intent intent = intents.get(attempt);
    return intent != null && intent.has(part)
        ? new CommandResult.Prepared(intent.counters())
        : null;
  }

  /**
   * Votes on a command whose keys are in the shard and free.
   *
   * @param execute applies the command to a draft
   */
  CommandResult prepare(
      Prepare step,
      Command command,
      PendingWrites pending,
      Function<PendingWrites, CommandResult> execute) {
    long floor = intents.floor(step.attempt().coordinator());
    if (step.attempt().number() <= floor) {
      return new CommandResult.Refused(floor);
    }
    if (step.mode() == Prepare.Mode.CAPPED && intents.bytes() >= CAPPED_BYTES) {
      return new CommandResult.TooManyIntents();
    }
    PendingWrites draft = pending.draft();
    CommandResult result = execute.apply(draft);
    if (result instanceof CommandResult.ConditionFailed
        || result instanceof CommandResult.Rejected) {
      return result;
    }
    Intent intent = intent(step, command, result, draft, pending);
    Map<Integer, Long> counters = intent.counters();
    if (step.decides()) {
      List<Long> values = List.copyOf(new TreeMap<>(counters).values());
      commit(intents.joined(intent), new Commit(step.attempt(), step.key(), values), pending);
    } else {
      Intent lean = withoutTouchedValues(intent, command, pending);
      if (lean.touchedBytes() > 0 && intents.bytes() >= TOUCHING_BYTES) {
        return new CommandResult.TooManyIntents();
      }
      intents.add(lean);
    }
    return new CommandResult.Prepared(counters);
  }

  /** Of a command that has succeeded on a draft. */
  private static Intent intent(
      Prepare step,
      Command command,
      CommandResult result,
      PendingWrites draft,
      PendingWrites pending) {
    long expiresAt =
        keysRead(command, Set.of()).stream()
            .mapToLong(pending::expiresAt)
            .reduce(0, Intent::earlier);
    Map<Slice, Arithmetic> deferred = Escrow.deferred(command, pending);
    List<Slice> reads = keysRead(command, deferred.keySet());
    reads.addAll(step.reads());
    List<KeyInterval> ranges = new ArrayList<>();
    for (Condition condition : command.conditions()) {
      if (condition instanceof Condition.NoneNewer range) {
        ranges.add(range.interval());
      }
    }
    List<Long> values =
        result instanceof CommandResult.Counted counted
            ? counted.values()
            : result instanceof CommandResult.Written written ? written.counters() : List.of();
    return new Intent(
        step.attempt(),
        Parts.of(step),
        false,
        command.session(),
        reads,
        ranges,
        writes(draft.mutations(), deferred, step.places(), result),
        place(values, step.counters()),
        expiresAt,
        step.places() == null ? null : new VersionReceipt(Versions.NONE, home(command)));
  }

  /** Puts get their places. A change that has yielded no mutation has no version in the result. */
  private static List<PreparedWrite> writes(
      List<Mutation> mutations,
      Map<Slice, Arithmetic> deferred,
      @Nullable List<Integer> places,
      CommandResult result) {
    List<PreparedWrite> writes = new ArrayList<>(mutations.size());
    for (Mutation mutation : mutations) {
      Arithmetic arithmetic = deferred.get(mutation.key());
      writes.add(
          arithmetic != null && mutation instanceof WriteBatch.Put put
              ? PreparedWrite.calculating(put.key(), arithmetic, put.expiresAt())
              : PreparedWrite.of(mutation));
    }
    if (places == null) {
      return writes;
    }
    long[] versions =
        result instanceof CommandResult.Written written
            ? written.versions().toArray(places.size())
            : null;
    int change = 0;
    for (int i = 0; i < writes.size(); i++, change++) {
      while (versions != null && versions[change] == 0) {
        change++;
      }
      if (mutations.get(i) instanceof WriteBatch.Put) {
        writes.set(i, writes.get(i).at(places.get(change)));
      }
    }
    return writes;
  }

  /** The first changed key of the part with the session; null for any other part. */
  private static @Nullable Slice home(Command command) {
    if (command.session() == null) {
      return null;
    }
    return Stream.concat(
            command.mutations().mutations().stream().map(Mutation::key),
            command.updates().stream().map(Update::key))
        .findFirst()
        .orElse(null);
  }

  private static Intent withoutTouchedValues(
      Intent intent, Command command, PendingWrites pending) {
    Set<Slice> touched =
        command.updates().stream()
            .filter(Update.Touch.class::isInstance)
            .map(Update::key)
            .collect(Collectors.toSet());
    return touched.isEmpty() ? intent : intent.withoutStoredValues(touched, pending::stored);
  }

  /**
   * @param deferred keys that only the commit reads, unless a condition tests them
   */
  private static List<Slice> keysRead(Command command, Set<Slice> deferred) {
    List<Slice> keys = new ArrayList<>();
    for (Condition condition : command.conditions()) {
      if (!(condition instanceof Condition.NoneNewer)) {
        keys.add(condition.key());
      }
    }
    for (Update update : command.updates()) {
      if (update instanceof Update.Touch
          || (update instanceof Update.Calculate && !deferred.contains(update.key()))
          || update instanceof Update.Replace) {
        keys.add(update.key());
      }
    }
    return keys;
  }

  private static Map<Integer, Long> place(List<Long> values, long places) {
    Map<Integer, Long> counters = new HashMap<>();
    long left = places;
    for (long value : values) {
      counters.put(Long.numberOfTrailingZeros(left), value);
      left &= left - 1;
    }
    return counters;
  }

  /** Applies any other step, whose key is in the shard. */
  CommandResult finish(
      TransactionStep step, @Nullable SessionStamp session, PendingWrites pending) {
    if (step instanceof Inquire inquire) {
      return inquire(inquire.attempt(), inquire.part());
    } else if (step instanceof Commit commit) {
      return commit(commit, pending);
    } else if (step instanceof Abort abort) {
      return abort(abort, session);
    } else if (step instanceof Settle settle) {
      settle.calls().forEach(this::settle);
      return ENDED;
    }
    for (TransactionAttempt attempt : ((Forget) step).attempts()) {
      Intent intent = intents.get(attempt);
      if (intent != null && intent.committed()) {
        intents.remove(attempt);
      }
    }
    return ENDED;
  }

  private CommandResult inquire(TransactionAttempt attempt, int part) {
    CommandResult yes = vote(attempt, part);
    if (yes != null) {
      return yes;
    }
    intents.raiseFloor(attempt.coordinator(), attempt.number());
    return new CommandResult.Refused(intents.floor(attempt.coordinator()));
  }

  private CommandResult commit(Commit step, PendingWrites pending) {
    Intent intent = intents.get(step.attempt());
    if (intent != null && !intent.committed()) {
      commit(intent, step, pending);
      intent = intents.get(step.attempt());
    }
    VersionReceipt receipt = intent == null ? null : intent.receipt();
    return receipt == null ? ENDED : new CommandResult.Ended(0, receipt.versions(), receipt.home());
  }

  private void commit(Intent intent, Commit step, PendingWrites pending) {
    long firstVersion = pending.sequence() + 1;
    intent.mutations(pending::stored).forEach(pending::add);
    intents.put(intent.commitMarker(firstVersion));
    SessionStamp session = intent.session();
    if (session != null) {
      // The session may be gone, or have the outcome from the other half of a split.
      var _ =
          conclude(
              session,
              intent.receipt() == null
                  ? step.outcome()
                  : new CommandResult.Unsettled(step.attempt(), step.counters()));
    }
  }

  /** Only the commit marker of the home shard has a home key, so no other shard acts on it. */
  private void settle(Settle.Call call) {
    Intent mark = intents.get(call.attempt());
    VersionReceipt receipt = mark == null || !mark.committed() ? null : mark.receipt();
    SessionStamp session = mark == null ? null : mark.session();
    if (receipt != null && receipt.home() != null && session != null) {
      sessions.settle(session, call.attempt(), call.versions());
      intents.remove(call.attempt());
    }
  }

  /** A commit marker goes too: no part says no to a committed attempt until all have applied it. */
  private CommandResult abort(Abort step, @Nullable SessionStamp session) {
    Intent intent = intents.get(step.attempt());
    intents.remove(step.attempt());
    CommandResult outcome = step.outcome();
    if (outcome == null || session == null) {
      return new CommandResult.Ended(intent == null ? 0 : intent.reads().size());
    }
    return intents.locks().heldBy(session, step.key())
        ? new CommandResult.Locked()
        : conclude(session, outcome);
  }

  /** Returns the outcome that stands. */
  private CommandResult conclude(SessionStamp session, CommandResult outcome) {
    CommandResult known = sessions.begin(session);
    if (known != null) {
      return known;
    }
    sessions.record(session, outcome);
    return outcome;
  }
}
