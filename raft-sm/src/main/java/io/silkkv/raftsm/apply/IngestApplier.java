package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.transaction.Access;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Decides what an ingest does, from the log alone, and writes it to the engine. The ingest's id has
 * a session only once it is applied. Not thread-safe: guarded by the mutex of the shard's store.
 */
public record IngestApplier(StorageEngine engine, ShardState state) {

  /** Whether the entry cannot be applied without its table. Changes nothing. */
  public boolean needsTable(LogEntry.Ingestion entry) {
    Ingest ingest = entry.ingest();
    return ingest.table() != null && !state.sessions().knows(ingest.id()) && refusal(entry) == null;
  }

  /**
   * Applies an entry.
   *
   * @param file the staged table; null when it is not needed, or given up as lost
   */
  public CommandResult apply(LogEntry.Ingestion entry, @Nullable Path file, long term, long index) {
    Ingest ingest = entry.ingest();
    long sequence = engine.applied().sequence();
    SessionStamp stamp = new SessionStamp(ingest.id(), 1, 1);
    CommandResult instead = begin(entry, stamp, term);
    if (instead != null) {
      engine.write(new WriteBatch(), new LogPosition(term, index, sequence));
      return instead;
    }
    WriteBatch clear = new WriteBatch();
    if (ingest.clear() != null) {
      clear.add(ingest.clear());
    }
    // One more, for the table: all its keys share a version.
    var position =
        new LogPosition(term, index, Math.max(sequence, ingest.floor()) + clear.count() + 1);
    CommandResult result = new CommandResult.Applied(position.sequence());
    state.sessions().record(stamp, result);
    if (file != null) {
      engine.ingest(clear, file, position, state.encode());
    } else {
      engine.write(ingest.table() == null ? clear : new WriteBatch(), position);
    }
    return result;
  }

  /** What to answer instead of applying the entry; null when it must be applied now. */
  private @Nullable CommandResult begin(LogEntry.Ingestion entry, SessionStamp stamp, long term) {
    SessionTable sessions = state.sessions();
    // Before the clock moves and may end the session: needsTable has seen it so.
    if (sessions.knows(stamp.clientId())) {
      return sessions.begin(stamp) instanceof CommandResult.Applied first
          ? first
          : new CommandResult.Applied(engine.applied().sequence());
    }
    sessions.advance(term, entry.leaderMillis());
    sessions.limit(entry.sessionBytes());
    CommandResult refusal = refusal(entry);
    return refusal != null ? refusal : sessions.begin(stamp);
  }

  private @Nullable CommandResult refusal(LogEntry.Ingestion entry) {
    if (!state.holds(entry.ingest())) {
      return new CommandResult.Moved();
    }
    if (!entry.staged()) {
      return new CommandResult.ConditionFailed(0, 0);
    }
    return state.intents().locks().block(Access.of(entry.ingest()))
        ? new CommandResult.Locked()
        : null;
  }
}
