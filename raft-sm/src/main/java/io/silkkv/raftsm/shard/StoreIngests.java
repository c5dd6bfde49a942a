package io.silkkv.raftsm.shard;

import io.silkkv.raftsm.apply.IngestApplier;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.history.HistoryRecords;
import io.silkkv.raftsm.shard.StoreEngine.Open;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Applies ingests to a store, and knows which SST file it waits for. Thread-safe. */
public final class StoreIngests {
  private final ReplicaStore store;

  /** Index of the newest ingest that it was offered. */
  private final AtomicLong lastIngest = new AtomicLong(-1);

  /** Written under the store's mutex. */
  private volatile @Nullable Ingest missingTable;

  StoreIngests(ReplicaStore store) {
    this.store = store;
  }

  /**
   * Applies an ingest.
   *
   * @param file its staged table; null when this node has none
   * @param giveUp asked when the table is missing: whether to go on without its data
   * @return null when the step is not taken now
   */
  @Nullable CommandResult apply(
      LogEntry.Ingestion entry, @Nullable Path file, BooleanSupplier giveUp, ShardStep step) {
    lastIngest.accumulateAndGet(step.index(), Math::max);
    List<CommandResult> results =
        store.steps().take(step, now -> applyTo(now, entry, file, giveUp, step));
    if (results == null) {
      return null;
    }
    // Also after a refusal or a repeat: the staged file stays until this step is flushed.
    store.flushes().flushSoon();
    return results.get(0);
  }

  private @Nullable List<CommandResult> applyTo(
      Open now,
      LogEntry.Ingestion entry,
      @Nullable Path file,
      BooleanSupplier giveUp,
      ShardStep step) {
    IngestApplier applier = new IngestApplier(now.engine(), now.state());
    Ingest ingest = entry.ingest();
    if (file == null && applier.needsTable(entry) && !giveUp.getAsBoolean()) {
      missingTable = ingest;
      return null;
    }
    CommandResult result = applier.apply(entry, file, step.term(), step.index());
    store.history().add(now, step, (after, upTo) -> HistoryRecords.ingested(after, upTo, ingest));
    return List.of(result);
  }

  /** The ingest that is its next step, if its table was not on this node; else null. */
  public @Nullable Ingest missingTable() {
    return missingTable;
  }

  /** Whether an ingest is among the steps that it has missed. */
  public boolean missesIngest() {
    return store.applied().index() < lastIngest.get();
  }

  /**
   * Whether a repeat of an ingest would be recognized. Waits for the entry that is being applied.
   */
  boolean hasIngested(UUID id) {
    store.mutex.lock();
    try {
      Open now = store.engines().current();
      return now != null && !store.health().isHalted() && now.state().sessions().knows(id);
    } finally {
      store.mutex.unlock();
      store.flushes().rotateIfWanted();
    }
  }

  /** The store has moved on. Under its mutex. */
  void forgetMissingTable() {
    if (missingTable != null) {
      missingTable = null;
    }
  }
}
