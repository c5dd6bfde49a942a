package io.silkkv.raftsm.history;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.v1.HistoryRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;

/**
 * The histories of a node's shards. They outlive their shards, so that a watcher who was away finds
 * its way through splits, merges and moves. Thread-safe.
 */
public final class NodeHistory {
  /** What a shard has {@link #reached} that has no store here. */
  public static final long ABSENT = -2;

  /** What one has reached whose store has no data yet. */
  private static final long EMPTY = -1;

  private final HistoryFiles files;
  private final ConcurrentMap<Long, ShardHistory> shards = new ConcurrentHashMap<>();

  public NodeHistory(
      FileSystem files, Path directory, HistoryOptions options, LongSupplier nanoTime) {
    this.files = new HistoryFiles(files, directory, options, nanoTime);
  }

  /** Finds the files of earlier runs. Before all else. */
  public void load() throws IOException {
    for (HistoryFile file : files.load()) {
      shards.computeIfAbsent(file.shardId(), id -> new ShardHistory(id, files)).found(file);
    }
  }

  /** For a new store of a shard. */
  public ChangeRecorder recorder(long shardId) {
    return shards.compute(
        shardId,
        (id, known) -> {
          ShardHistory history = known != null ? known : new ShardHistory(id, files);
          history.reached(EMPTY);
          return history;
        });
  }

  /**
   * The sequence of a shard's store; negative when there is none. Records up to it that a later
   * read does not find are lost on this node.
   */
  public long reached(long shardId) {
    ShardHistory history = shards.get(shardId);
    return history == null ? ABSENT : history.reached();
  }

  /** Like {@link #read}, but finds only the newest records and never waits. */
  public List<HistoryRecord> recent(long shardId, long after, int bytes) {
    ShardHistory history = shards.get(shardId);
    return history == null ? List.of() : records(history.recent(after, bytes));
  }

  /**
   * The records of a shard from the one that follows a sequence, without a gap. May read a file.
   *
   * @param bytes no further record is added once they have so many
   */
  public List<HistoryRecord> read(long shardId, long after, int bytes) {
    ShardHistory history = shards.get(shardId);
    return history == null ? List.of() : records(history.read(after, bytes));
  }

  private static List<HistoryRecord> records(List<HistoryBlock> blocks) {
    return blocks.stream().map(HistoryBlock::record).toList();
  }

  /** Writes new records and deletes old ones. Call it every 100 ms or so; it waits for the disk. */
  public void tick() {
    shards.values().forEach(ShardHistory::tick);
    for (HistoryFile file : files.expired()) {
      ShardHistory history = shards.get(file.shardId());
      if (history != null) {
        history.delete(file);
      }
    }
    shards.forEach((shardId, history) -> {
      if (history.isGone()) {
        shards.computeIfPresent(shardId, (id, now) -> now.isGone() ? null : now);
      }
    });
  }

  /** Whether no shard has a record, in memory or in a file. */
  public boolean isEmpty() {
    return files.memoryBytes().get() == 0 && files.diskBytes() == 0;
  }

  public HistoryOptions options() {
    return files.options();
  }

  public long diskBytes() {
    return files.diskBytes();
  }

  /** Reads and writes of files that failed. */
  public long failures() {
    return files.failures().sum();
  }
}
