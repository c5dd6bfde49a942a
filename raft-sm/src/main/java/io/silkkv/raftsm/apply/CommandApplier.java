package io.silkkv.raftsm.apply;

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
import java.util.ArrayList;
import java.util.List;

/**
 * Decides what the commands of an entry do and writes it to the engine as one batch. The outcome
 * depends on the entries so far and on nothing else. Not thread-safe: guarded by the mutex of the
 * shard's store.
 */
public final class CommandApplier {
  private final StorageEngine engine;
  private final ShardState state;
  private final SessionTable sessions;

  public CommandApplier(StorageEngine engine, ShardState state) {
    this.engine = engine;
    this.state = state;
    this.sessions = state.sessions();
  }

  /** One result per command, in order; one for a split. */
  public List<CommandResult> apply(ShardEntry entry, long term, long index) {
    sessions.advance(term, entry.leaderMillis());
    sessions.limit(entry.sessionBytes());
    PendingWrites pending = new PendingWrites(engine);
    Split split = entry.split();
    if (split != null) {
      return List.of(apply(split, pending, term, index));
    }
    List<CommandResult> results = new ArrayList<>(entry.commands().size());
    for (Command command : entry.commands()) {
      results.add(apply(command, pending));
    }
    pending.write(term, index);
    return results;
  }

  /** The keys are gone at once; a split that came twice changes nothing. */
  private CommandResult apply(Split split, PendingWrites pending, long term, long index) {
    if (state.holds(split.at())) {
      pending.add(new WriteBatch.DeleteRange(split.at(), split.end()));
      state.giveAwayFrom(split.at());
    }
    pending.write(term, index);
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
    SessionStamp session = command.session();
    CommandResult known = session == null ? null : sessions.begin(session);
    if (known != null) {
      return known;
    }
    if (!state.holds(command)) {
      return new CommandResult.Moved();
    }
    CommandResult result = execute(command, pending);
    if (session != null) {
      sessions.record(session, result);
    }
    return result;
  }

  private CommandResult execute(Command command, PendingWrites pending) {
    if (command.comparesVersions() && !engine.keepsVersions()) {
      // Going on would let this replica become different from the one that took the command.
      throw new IllegalStateException(
          "a command compares versions of keys, which this replica does not keep: set"
              + " engine.key-versions to the same value on all nodes");
    }
    List<Condition> conditions = command.conditions();
    for (int i = 0; i < conditions.size(); i++) {
      Condition condition = conditions.get(i);
      if (!pending.holds(condition)) {
        return new ConditionFailed(
            i, engine.keepsVersions() ? pending.version(condition.key()) : 0);
      }
    }
    for (Mutation mutation : command.mutations().mutations()) {
      pending.add(mutation);
    }
    return new Applied(pending.sequence());
  }
}
