package io.silkkv.raftsm.history;

import io.silkkv.v1.HistoryRecord;

/** Receives the changes of a shard's store, for its watch history. Thread-safe. */
public interface ChangeRecorder {
  /** For stores that nobody can watch. */
  ChangeRecorder NONE = new ChangeRecorder() {};

  /** Adds a record, once readers of the engine see its changes. */
  default void record(HistoryRecord record) {}

  /** The store is at a sequence, and has given all records that it will give up to there. */
  default void reached(long sequence) {}

  /** Makes the records up to a sequence durable: once that is flushed, no replay repeats them. */
  default void sync(long sequence) {}

  /** The store is closed for good. Its records stay for their time. */
  default void close() {}
}
