package io.silkkv.engine.api;

import io.silkkv.engine.io.IoClass;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The LSM tree of one replica. Its <em>owner</em> is the state machine that applies Raft entries to
 * it. It has no write-ahead log: what is not flushed when the process ends is gone, and the owner
 * replays its Raft log from {@link #flushed()} on.
 *
 * <p>{@link #write}, {@link #ingest} and {@link #rotate} have one caller at a time (the owner
 * serializes them); all other methods may be called from any thread.
 */
public interface StorageEngine extends AutoCloseable {
  /**
   * Applies the edits of one log entry. They get the sequences {@code position.sequence() -
   * batch.count() + 1 .. position.sequence()} in order and become visible together. An empty batch
   * just moves the position. Never waits for a file; it waits for memory only beyond twice the
   * node's memtable budget, and then only while somebody else can free some.
   *
   * @throws IllegalArgumentException when the position does not follow {@link #applied()}
   * @throws IllegalStateException when it would wait for memory that only waiting writes hold: the
   *     budget is too small, and the engine is read-only from now on
   * @throws EngineException when a background failure has made the engine read-only
   */
  void write(WriteBatch batch, LogPosition position);

  /**
   * Applies a log entry that brings a whole table, and then does what {@link #rotate} does. All
   * keys of the table get {@code position.sequence()}. Batch and table become visible together, and
   * durable together. Opens the table, but writes no file.
   *
   * @param before edits that get the sequences right before the table's
   * @param table made by {@code TableBuilder}, verified and fsynced, on the engine's file system.
   *     It is hard-linked, and must stay until {@link #flushed()} reaches the position
   * @throws CorruptionException when the table cannot be opened; nothing has changed
   */
  default void ingest(WriteBatch before, Path table, LogPosition position, byte[] attachment) {
    throw new UnsupportedOperationException("this engine ingests no tables");
  }

  /**
   * Whether a leader should admit an ingest: false well before writes would stall. Advisory; {@link
   * #ingest} works regardless.
   */
  default boolean acceptsIngest() {
    return acceptsWrites();
  }

  /**
   * Whether the owner should call {@link #rotate}: the memtable is full or its memory is wanted.
   */
  boolean wantsRotation();

  /**
   * Makes the active memtable immutable at {@link #applied()} and queues its flush. The attachment
   * (opaque bytes that describe the owner's state at exactly that position) becomes durable in the
   * same manifest edit as the data. When nothing was written since the last rotation but the
   * position moved, only the edit is written.
   *
   * @return completes with the position when it is durable; exceptionally when the flush failed
   */
  CompletableFuture<LogPosition> rotate(byte[] attachment);

  /**
   * Starts no flush until a condition has completed. Writes and rotations go on, and no thread
   * waits. If the condition fails, the next flush fails the engine with that cause. The owner
   * serializes this call with its writes.
   */
  default void flushAfter(CompletableFuture<?> condition) {
    throw new UnsupportedOperationException("this engine cannot delay its flushes");
  }

  /**
   * The write stall, which writes that keep to their {@linkplain #writeRate rate} do not reach:
   * false while memtable memory is used up or too many L0 files wait for compaction. Advisory;
   * {@link #write} works regardless.
   */
  boolean acceptsWrites();

  /**
   * The bytes a second, of keys and values before compression, that this engine may take now: its
   * share of what the node's volume sustains. It is {@link Long#MAX_VALUE} while the backlog is
   * well within its budget, and never 0. Advisory, cheap, and renewed several times a second.
   */
  default long writeRate() {
    return Long.MAX_VALUE;
  }

  /**
   * Whether a leader should admit new range deletes: false while range tombstones fill their part
   * of the node's heap. Advisory, but far beyond that limit a {@link #write} of one waits for
   * compactions, a few seconds at most.
   */
  default boolean acceptsRangeDeletes() {
    return true;
  }

  /**
   * Whether values keep the version that wrote them. Readers of an engine that does not are told
   * version 0 for every value, on every replica alike.
   */
  default boolean keepsVersions() {
    return true;
  }

  /** The newest value of a key, or null when it is absent. May read files. */
  @Nullable VersionedValue get(Slice key);

  /** Like {@link #get}, but also finds a value that has expired. Only a delete removes one. */
  default @Nullable VersionedValue stored(Slice key) {
    return get(key);
  }

  /** Like {@link #stored}, without the value. May read SST files, but never a blob file. */
  default @Nullable KeyMetadata metadata(Slice key) {
    return KeyMetadata.of(stored(key));
  }

  /**
   * Whether the memtables prove that nothing has written or deleted a key after a sequence. Never
   * reads a file. False proves nothing: it is also the answer once later writes are flushed, so
   * replicas may answer differently.
   */
  default boolean unchangedSince(Slice key, long sequence) {
    return false;
  }

  /**
   * The first key of {@code [start, end)} that is live at a time and has a version above a
   * sequence; null when there is none. Needs {@link #keepsVersions}. Reads no value from a blob
   * file, and no table without a newer entry.
   */
  default @Nullable Slice firstNewer(Slice start, Slice end, long sequence, long clock) {
    if (start.compareTo(end) >= 0) {
      return null;
    }
    try (ReadView view = view();
        Cursor keys = view.cursor(start, end)) {
      for (keys.first(); keys.valid(); keys.next()) {
        if (keys.version() > sequence && !VersionedValue.isOver(keys.expiresAt(), clock)) {
          return keys.key().copy();
        }
      }
      return null;
    }
  }

  /**
   * Sets the {@linkplain WriteBatch#clock clock} before the first read or write. The engine does
   * not store it: the owner does, in its attachment. At 0 no key has expired.
   */
  default void startClock(long millis) {}

  /**
   * The newest values of several keys, all as of one moment, in the order of the keys; null for
   * what is absent. May read files, each block once.
   */
  default List<@Nullable VersionedValue> getAll(List<Slice> keys) {
    return getAll(keys, length -> {});
  }

  /**
   * {@link #getAll(List)} for a caller that bounds its memory.
   *
   * @param loaded told the length of each value before the next is read, in any order. What it
   *     throws ends the call and reaches the caller
   */
  default List<@Nullable VersionedValue> getAll(List<Slice> keys, IntConsumer loaded) {
    try (ReadView view = view()) {
      List<@Nullable VersionedValue> values = new ArrayList<>(keys.size());
      for (Slice key : keys) {
        VersionedValue found = view.get(key);
        if (found != null) {
          loaded.accept(found.value().length());
        }
        values.add(found);
      }
      return values;
    }
  }

  /** What memtables and cached blocks say about a key. Never reads files. */
  Probe probe(Slice key);

  /**
   * Brings the blocks of keys into the cache, as far as the volume and the cache have spare
   * capacity. Returns at once. Keys are dropped that still wait after a second, or at the next
   * call.
   */
  default void warm(List<Slice> keys) {}

  /** Pins the state as of now. */
  ReadView view();

  /**
   * A {@link #view()} for work that no client asked for. Reads of a throttled class wait for the
   * I/O scheduler, so keep them off apply threads and event loops.
   */
  default ReadView view(IoClass why) {
    return view();
  }

  /** How far the log is reflected in memory. */
  LogPosition applied();

  /** How far the log is reflected in durable files. Never goes back. */
  LogPosition flushed();

  /** The attachment stored with {@link #flushed()}; empty when there is none. */
  byte[] attachment();

  /**
   * Links every file of the durable state (position {@link #flushed()}) into a new directory, from
   * which an engine can be opened. The target must not exist and must be on the same file system.
   *
   * @return the position that the checkpoint holds
   */
  LogPosition checkpoint(Path target);

  /**
   * Keeps the files of the durable state in place, so that a merge needs no checkpoint of them.
   *
   * @throws CorruptionException when one of them is missing
   */
  default PinnedTables pinTables() {
    throw new UnsupportedOperationException("this engine has no tables to pin");
  }

  /**
   * What a key range holds beyond the durable state. The owner serializes this call with its
   * writes.
   *
   * @return null unless the durable state is at that position, and no flush is queued
   */
  default @Nullable UnflushedChanges changesSince(LogPosition flushed, Slice start, Slice end) {
    return null;
  }

  /**
   * The first write to an engine that was merged from the durable states of others, at index -1: it
   * copies their {@link #changesSince} then. Keys keep their versions. Never waits for a file.
   *
   * @param position no change has a larger sequence
   * @throws IllegalArgumentException when the engine has been written to
   */
  default void absorb(List<UnflushedChanges> changes, LogPosition position) {
    throw new UnsupportedOperationException("this engine takes no changes of others");
  }

  /**
   * Compacts away the tables that reach beyond {@code [start, end)}, where all keys must be deleted
   * and flushed. A merge then only links files. Its compactions have reserved bandwidth.
   *
   * @return completes when that is done, cannot be done now, or has taken a minute; never
   *     exceptionally
   */
  default CompletableFuture<Void> trim(Slice start, Slice end) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * About how many bytes tables hold of {@code [start, end)}, plus all that is in memtables.
   * Deleted and overwritten keys count until they are compacted. Reads only index blocks, and waits
   * for the I/O scheduler to do so.
   */
  default long bytesIn(Slice start, Slice end) {
    return 0;
  }

  /**
   * Keys that cut the {@link #bytesIn} a range into {@code count + 1} parts of about equal size, in
   * order. They may repeat and need not exist; an empty range has none. Reads as that method does.
   */
  default List<Slice> keysBySize(Slice start, Slice end, int count) {
    return List.of();
  }

  /**
   * About what {@code [start, end)} holds, for a client. Reads only memtables and index blocks, and
   * does not wait for the I/O scheduler.
   *
   * @param cuts how many {@link #keysBySize} are wanted
   */
  default RangeEstimate estimate(Slice start, Slice end, int cuts) {
    return new RangeEstimate(0, 0, List.of());
  }

  /** Statistics of this moment. */
  EngineStats stats();

  /** Stops background jobs at their next safe point and releases all resources. Does not flush. */
  @Override
  void close();
}
