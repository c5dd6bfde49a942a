package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.CommandResult.ConditionFailed;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.SessionClose;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.raftsm.transaction.Intents;
import io.silkkv.raftsm.transaction.Locks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the commands of an entry do and writes it to the engine as one batch. The outcome
 * depends on the entries so far and on nothing else. Not thread-safe: guarded by the mutex of the
 * shard's store.
 */
public final class CommandApplier {
  private static final WriteBatch NOTHING = new WriteBatch();

  /** Touches of less than this take no more heap than an ordinary entry. */
  private static final long SMALL_TOUCH_BYTES = 256 << 10;

  private final StorageEngine engine;
  private final ShardState state;
  private final SessionTable sessions;
  private final Intents intents;
  private final StepApplier steps;
  private final IntentMemory memory;

  private WriteBatch written = NOTHING;

  /** Of the values that touches of the present entry have read. */
  private long touchedBytes;

  /** What it has added to {@link #memory}. */
  private long intentBytes;

  /**
   * @param memory counts the shard's intents until {@link #close}
   */
  public CommandApplier(StorageEngine engine, ShardState state, IntentMemory memory) {
    this.engine = engine;
    this.state = state;
    this.sessions = state.sessions();
    this.intents = state.intents();
    this.steps = new StepApplier(intents, sessions);

    this.memory = memory;
    countIntents(intents.heapBytes());
  }

  /**
   * Drops the touched values from intents that were stored with them, as shard state 6 has them.
   * Call it first.
   *
   * @return whether it has dropped any. The engine keeps them on the heap until its next flush.
   */
  public boolean shrinkIntents() {
    long before = intents.touchedBytes();
    for (Intent intent : intents.all()) {
      intents.put(intent.withoutStoredValues(Set.copyOf(intent.reads()), engine::stored));
    }
    countIntents(intents.heapBytes());
    return intents.touchedBytes() > before;
  }

  /** The shard's state is no longer in use. */
  public void close() {
    countIntents(0);
  }

  private void countIntents(long bytes) {
    if (bytes != intentBytes) {
      memory.add(bytes - intentBytes);
      intentBytes = bytes;
    }
  }

  /**
   * Whether an entry may write a large amount of stored values again. For any thread; may read
   * files.
   */
  public boolean touchesValues(ShardEntry entry) {
    long bytes = 0;
    try {
      for (Command command : entry.commands()) {
        bytes += bytesToTouch(command);
        if (bytes >= SMALL_TOUCH_BYTES) {
          return true;
        }
      }
      return false;
    } catch (EngineException unreadable) {
      // Applying hits the same fault, and handles it.
      return true;
    }
  }

  private long bytesToTouch(Command command) {
    if (command.step() instanceof TransactionStep.Commit commit) {
      Intent intent = intents.get(commit.attempt());
      return intent == null ? 0 : intent.touchedBytes();
    }
    long bytes = 0;
    for (int i = 0; i < command.updates().size() && bytes < SMALL_TOUCH_BYTES; i++) {
      KeyMetadata found =
          command.updates().get(i) instanceof Update.Touch touch
              ? engine.metadata(touch.key())
              : null;
      bytes += found == null ? 0 : found.valueBytes();
    }
    return bytes;
  }

  /** One result per command, in order; one for a split. */
  public List<CommandResult> apply(ShardEntry entry, long term, long index) {
    sessions.advance(term, entry.leaderMillis());
    sessions.limit(entry.sessionBytes());
    PendingWrites pending = new PendingWrites(engine, state.clock().millis());
    touchedBytes = 0;
    Split split = entry.split();
    if (split != null) {
      return List.of(apply(split, pending, term, index));
    }
    if (entry.start() != null) {
      intents.clip(entry.start(), null);
    }
    List<CommandResult> results = new ArrayList<>(entry.commands().size());
    for (Command command : entry.commands()) {
      results.add(apply(command, pending));
    }
    write(pending, term, index);
    return results;
  }

  private void write(PendingWrites pending, long term, long index) {
    intents.writing(pending.mutations());
    written = pending.write(term, index);
    intents.written();
    countIntents(intents.heapBytes());
  }

  /**
   * What the last {@link #apply} gave to the engine, until it is {@linkplain #forget forgotten}.
   */
  public WriteBatch written() {
    return written;
  }

  /** Lets go of the last entry, which may have megabytes. */
  public void forget() {
    written = NOTHING;
  }

  /** The keys are gone at once; a split that came twice changes nothing. */
  private CommandResult apply(Split split, PendingWrites pending, long term, long index) {
    if (state.holds(split.at())) {
      pending.add(new WriteBatch.DeleteRange(split.at(), split.end()));
      state.giveAwayFrom(split.at());
    }
    write(pending, term, index);
    return new Applied(pending.sequence());
  }

  /** Notes an entry that holds no commands of ours. */
  public void skip(long term, long index) {
    engine.write(new WriteBatch(), new LogPosition(term, index, engine.applied().sequence()));
  }

  private CommandResult apply(Command command, PendingWrites pending) {
    SessionClose close = command.close();
    if (close != null) {
      sessions.close(close);
      return new Applied(pending.sequence());
    }
    state.watchFor(command.watchMillis());
    TimeStamp time = command.time();
    boolean timely = time == null || state.advance(time);
    pending.moveClock(state.clock().millis());
    TransactionStep step = command.step();
    if (step == null) {
      return apply(command, timely, pending);
    }
    if (!state.holds(step.key())) {
      return new CommandResult.Moved();
    }
    return step instanceof Prepare prepare
        ? prepare(prepare, command, timely, pending)
        : steps.finish(step, command.session(), pending);
  }

  private CommandResult apply(Command write, boolean timely, PendingWrites pending) {
    SessionStamp session = write.session();
    CommandResult known = session == null ? null : sessions.begin(session);
    CommandResult instead = known != null ? known : refusal(write, timely, pending);
    if (instead != null) {
      return instead;
    }
    CommandResult result = execute(write, pending);
    if (session != null) {
      sessions.record(session, result);
    }
    return result;
  }

  private CommandResult prepare(
      Prepare step, Command command, boolean timely, PendingWrites pending) {

    CommandResult yes = steps.vote(step.attempt(), step.part());
    if (yes != null) {
      return yes;
    }
    if (!state.holds(step.span())) {
      return new CommandResult.Moved();
    }
    SessionStamp session = command.session();
    CommandResult known = session == null ? null : sessions.begin(session);
    if (known != null) {
      boolean isOutcome =
          !(known instanceof CommandResult.SessionExpired
              || known instanceof CommandResult.TooManyClients);
      return isOutcome ? new CommandResult.Repeated(known) : known;
    }
    CommandResult refusal = refusal(command, timely, pending);
    return refusal != null
        ? refusal
        : steps.prepare(step, command, pending, draft -> execute(command, draft));
  }

  /** Why a command cannot be judged now; null when it can. */
  private @Nullable CommandResult refusal(Command command, boolean timely, PendingWrites pending) {
    if (!state.holds(command)) {
      return new CommandResult.Moved();
    }
    if (!timely || (touchedBytes >= UpdateResolver.TOUCHED_BYTES && command.touches())) {
      return new CommandResult.Deferred();
    }
    Locks locks = intents.locks();
    return !locks.isEmpty()
            && (locks.block(Access.of(command)) || Escrow.isUndecided(command, locks, pending))
        ? new CommandResult.Locked()
        : null;
  }

  private CommandResult execute(Command command, PendingWrites pending) {
    if (command.comparesVersions() && !engine.keepsVersions()) {
      // Going on would let this replica become different from the one that took the command.
      throw new IllegalStateException(
          "a command compares versions of keys, which this replica does not keep: set"
              + " engine.key-versions to the same value on all nodes");
    }
    int failed = pending.firstFailed(command);
    if (failed < command.conditions().size()) {
      Condition condition = command.conditions().get(failed);
      boolean hasVersion = engine.keepsVersions() && !(condition instanceof Condition.NoneNewer);
      return new ConditionFailed(failed, hasVersion ? pending.version(condition.key()) : 0);
    }
    if (!command.updates().isEmpty()) {
      UpdateResolver updates = new UpdateResolver(pending);
      CommandResult result = updates.apply(command);
      touchedBytes += updates.touchedBytes();
      return result;
    }
    for (Mutation mutation : command.mutations().mutations()) {
      pending.add(mutation);
    }
    return new Applied(pending.sequence());
  }
}
