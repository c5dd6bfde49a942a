package io.silkkv.raftsm.shard;

import io.silkkv.raftsm.history.ChangeRecorder;
import io.silkkv.raftsm.history.HistoryRecords;
import io.silkkv.raftsm.shard.StoreEngine.Open;
import io.silkkv.v1.HistoryRecord;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/** Feeds the history of a watched shard with the steps of its store. Thread-safe. */
record StoreHistory(ReplicaStore store, ChangeRecorder recorder) {
  /**
   * Adds the step that was just applied, if it changed a watched shard. Under the store's mutex.
   */
  void add(Open now, ShardStep step, BiFunction<Long, Long, HistoryRecord> change) {
    if (!step.mirrored() && now.state().watched()) {
      long after = store.applied().sequence();
      long upTo = now.engine().applied().sequence();
      if (upTo > after) {
        recorder.record(change.apply(after, upTo));
      }
    }
  }

  /**
   * Adds a leap over lost versions, which hides the records of the lost writes. Also if the shard
   * is not watched: the command that said so may be among them. Under the store's mutex.
   */
  void addLoss(ShardStep step, long after, long upTo) {
    if (!step.mirrored() && upTo > after) {
      recorder.record(HistoryRecords.lost(after, upTo));
    }
  }

  /**
   * Ends the history of a watched shard that is merged.
   *
   * @param last the sequence of its last step
   * @return the sync that must come before the child is durable: no replay repeats a finished merge
   */
  Runnable end(long last, LongFunction<HistoryRecord> end) {
    recorder.record(end.apply(last));
    return () -> recorder.sync(last);
  }
}
