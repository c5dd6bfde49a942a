package io.silkkv.engine.write;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.flush.FlushQueue;
import io.silkkv.engine.flush.PendingFlush;
import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.memtable.MemTableRange;
import io.silkkv.engine.range.RangeDeletion;
import io.silkkv.engine.read.PublishedState;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.VersionEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The write path: applies log entries to the active memtable, and rotates it into the flush queue.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li><b>Sequences follow the log.</b> One thread at a time writes or rotates. The mutations of a
 *       batch get consecutive sequences that end at that of its log position, all above the
 *       published one. So all replicas give a key the same version.
 *   <li><b>A batch becomes visible at once, or never.</b> Its sequence and clock are published in
 *       one store, after its last mutation is in the memtable, and readers skip what is newer than
 *       the published sequence. A write that fails halfway publishes nothing. The engine then
 *       refuses all writes and rotations, so that half is never flushed either.
 *   <li><b>A rotation cuts between two log entries.</b> The memtable that it queues holds all
 *       mutations since the last rotation, and none beyond the position that is queued with it.
 *   <li><b>Readers miss no write.</b> A new memtable is published before its first entry is added.
 *       The old one stays published until {@link Flusher} replaces it by its table.
 * </ol>
 *
 * <p>Pebble's commit pipeline orders concurrent writers, because they must agree with its WAL. Here
 * the Raft log has fixed the order and made the batch durable already. So a single writer needs no
 * queue and no lock to publish, and touches no file: a slow disk can block it only through the
 * memory budgets. A node gets its concurrency from its many shards.
 *
 * <p>Any thread may call the getters.
 */
public final class EngineWriter {
  private final Supplier<MemTable> memtables;
  private final PublishedState state;
  private final FlushQueue queue;
  private final MemTableBudget.Account memory;
  private final RangeTombstoneBudget.Account rangeMemory;
  private final MemTableBudget budget;

  /** Replaced by the single writer only; kept by the published state. */
  private volatile MemTable active;

  /** Whether other replicas may have begun a memtable at the same entry. Written by the writer. */
  private volatile boolean inStep = true;

  /** Whether somebody searches for newer keys, so that memtables should keep marks. */
  private volatile boolean searched;

  /** Written by the single writer only. */
  private final AtomicLong writtenBytes = new AtomicLong();

  private final AtomicLong putBytes = new AtomicLong();

  /**
   * @param first the memtable that the state begins with
   * @param memtables makes the others
   * @param flushWanted asks the owner for a rotation; must not wait
   */
  public EngineWriter(
      MemTable first,
      Supplier<MemTable> memtables,
      PublishedState state,
      FlushQueue queue,
      MemTableBudget budget,
      RangeTombstoneBudget.Account rangeMemory,
      Runnable flushWanted) {
    this.rangeMemory = rangeMemory;
    this.budget = budget;
    this.active = first;
    this.memtables = memtables;
    this.state = state;
    this.queue = queue;
    this.memory = budget.account(() -> active.heldBytes(), queue::waitingBytes, flushWanted);
  }

  /** Adds a batch and makes it visible. When this fails, half of it may be in the memtable. */
  public void write(WriteBatch batch, LogPosition position) {
    write(batch, position.sequence(), position);
  }

  private void write(WriteBatch batch, long lastSequence, LogPosition position) {
    MemTable memtable = active;
    assert state.isPublished(memtable) || state.isClosed() : "invariant 4: " + position;
    long before = memtable.sizeBytes();
    long sequence = lastSequence - batch.count();
    assert sequence >= state.applied().sequence() : "invariant 1: " + position;
    if (searched) {
      memtable.keepMarks(sequence);
    }
    List<RangeDeletion> ranges = new ArrayList<>();
    for (WriteBatch.Mutation mutation : batch.mutations()) {
      long at = ++sequence;
      mutation.accept(
          put -> memtable.add(put, at),
          delete -> memtable.add(ValueKind.DELETE, delete.key(), at, Slice.EMPTY),
          range -> {
            memtable.expectRange();
            ranges.add(new RangeDeletion(range.start(), range.end(), at));
          });
    }
    if (!ranges.isEmpty()) {
      rangeMemory.awaitBudget();
      memtable.addRanges(ranges);
    }
    putBytes.setRelease(putBytes.getPlain() + batch.keyAndValueBytes());
    writtenBytes.setRelease(writtenBytes.getPlain() + memtable.sizeBytes() - before);
    assert memtable.largestSequence() <= lastSequence : "invariant 2: " + position;
    state.publish(position, batch.clock());
    if (!batch.isEmpty()) {
      memory.wrote();
    }
    if (!ranges.isEmpty()) {
      rangeMemory.wrote();
    }
  }

  /** From the next write on, a search for newer keys can pass older entries. For any thread. */
  public void expectSearches() {
    searched = true;
  }

  /** Copies the unflushed changes of other engines, and makes them visible. */
  public void absorb(List<MemTableRange> changes, LogPosition position) {
    MemTableRange.copy(changes, active);
    state.publish(position, 0);
    memory.wrote();
    rangeMemory.wrote();
  }

  /** Makes a batch and a newer table visible together, and queues one flush for both. */
  public void ingest(WriteBatch before, TableFile table, LogPosition position, byte[] attachment) {
    state.ingest(table);
    write(before, position.sequence() - 1, position);
    var _ = enqueue(table, new VersionEdit.Flushed(position, Slice.wrap(attachment.clone())));
  }

  /** Whether the memtable is full, or somebody has asked for its flush. */
  public boolean wantsRotation() {
    MemTable current = active;
    return !current.isEmpty() && (isFull(current) || memory.rotationWanted());
  }

  public boolean isFull() {
    return isFull(active);
  }

  private boolean isFull(MemTable memtable) {
    return inStep ? memtable.fill() >= budget.firstMemtableShare() : memtable.isFull();
  }

  /**
   * Queues a flush of all that was written, unless the same one is queued or done.
   *
   * @param durable what the manifest says, as of now
   */
  public CompletableFuture<LogPosition> rotate(
      byte[] attachment, Supplier<VersionEdit.Flushed> durable) {
    var mark = new VersionEdit.Flushed(state.applied(), Slice.wrap(attachment.clone()));
    if (active.isEmpty()) {
      PendingFlush newest = queue.newest();
      if (newest != null && newest.flushed().equals(mark)) {
        return newest.done();
      }
      if (newest == null && durable.get().equals(mark)) {
        return CompletableFuture.completedFuture(mark.position());
      }
    }
    return enqueue(null, mark);
  }

  private CompletableFuture<LogPosition> enqueue(
      @Nullable TableFile ingested, VersionEdit.Flushed mark) {
    if (active.isEmpty()) {
      return queue.add(null, ingested, mark);
    }
    MemTable full = active;
    assert full.largestSequence() <= mark.position().sequence() : "invariant 3: " + mark.position();
    inStep = !wantsRotation();
    MemTable fresh = memtables.get();
    state.rotate(fresh);
    active = fresh;
    CompletableFuture<LogPosition> done = queue.add(full, ingested, mark);
    memory.rotated();
    return done;
  }

  public MemTable active() {
    return active;
  }

  /** Its share of the node's memtable memory. */
  public MemTableBudget.Account memory() {
    return memory;
  }

  /** Bytes of keys and values taken since the start. */
  public long putBytes() {
    return putBytes.get();
  }

  /** Memtable bytes taken since the start. */
  public long writtenBytes() {
    return writtenBytes.get();
  }
}
