package io.silkkv.raftsm.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.Split;
import io.silkkv.router.KeyOrder;
import io.silkkv.v1.HistoryRecord;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchChange.Kind;

/**
 * Builds the watch history's records of what a shard has applied. The records are views of the
 * given bytes.
 */
public final class HistoryRecords {
  private HistoryRecords() {}

  /** Of a batch whose mutations got the sequences behind {@code after}. */
  public static HistoryRecord written(long after, WriteBatch batch) {
    HistoryRecord.Builder record = between(after, after + batch.count());
    long version = after;
    for (WriteBatch.Mutation mutation : batch.mutations()) {
      WatchChange.Builder change =
          mutation.match(
              put ->
                  change(Kind.PUT, put.key())
                      .setValue(view(put.value()))
                      .setMillisLeft(
                          put.expiresAt() == 0 ? 0 : Math.max(1, put.expiresAt() - batch.clock())),
              delete -> change(delete.expired() ? Kind.EXPIRE : Kind.DELETE, delete.key()),
              HistoryRecords::deleted);
      record.addChanges(change.setVersion(++version));
    }
    return record.build();
  }

  /** Of an ingest that was applied. */
  public static HistoryRecord ingested(long after, long upTo, Ingest ingest) {
    HistoryRecord.Builder record = between(after, upTo);
    if (ingest.clear() != null) {
      record.addChanges(deleted(ingest.clear()).setVersion(upTo - 1));
    }
    if (ingest.table() != null) {
      record.addChanges(
          change(Kind.INGEST, ingest.table().first())
              .setEnd(KeyOrder.next(view(ingest.table().last())))
              .setVersion(upTo));
    }
    return record.build();
  }

  /** Of versions that a shard passes over, because lost writes may have had them. */
  public static HistoryRecord lost(long after, long upTo) {
    return between(after, upTo).setLoss(true).build();
  }

  /** Of a split. The keys that the shard deletes for it have not changed. */
  public static HistoryRecord split(long after, long upTo, Split split) {
    return between(after, upTo)
        .setSplit(
            HistoryRecord.Split.newBuilder().setAt(view(split.at())).setShardId(split.newShardId()))
        .build();
  }

  /**
   * Of a shard that ends in a merge. It takes a sequence that the shard will never use.
   *
   * @param sequence at which the new shard begins
   */
  public static HistoryRecord merged(
      long after, Slice start, Slice end, long newShardId, long sequence) {
    return between(after, after + 1)
        .setMerge(
            HistoryRecord.Merge.newBuilder()
                .setStart(view(start))
                .setEnd(view(end))
                .setShardId(newShardId)
                .setSequence(sequence))
        .build();
  }

  private static HistoryRecord.Builder between(long after, long upTo) {
    return HistoryRecord.newBuilder().setAfter(after).setUpTo(upTo);
  }

  private static WatchChange.Builder deleted(WriteBatch.DeleteRange range) {
    return change(Kind.DELETE_RANGE, range.start()).setEnd(view(range.end()));
  }

  private static WatchChange.Builder change(Kind kind, Slice key) {
    return WatchChange.newBuilder().setKind(kind).setKey(view(key));
  }

  private static ByteString view(Slice bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.offset(), bytes.length());
  }
}
