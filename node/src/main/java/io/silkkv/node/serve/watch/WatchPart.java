package io.silkkv.node.serve.watch;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchPosition;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a watch that lie in one shard, and how far they have come. A part is in a {@link
 * Feed}, or stands still: because its client is slow, or at a merge. Watch thread only.
 */
final class WatchPart {
  private final ServedWatch watch;
  private final ByteString start;

  /** Empty for no bound. */
  private final ByteString end;

  private final long shardId;

  /** While it has no feed. */
  private long sequence;

  private @Nullable Feed feed;

  /** The shard that it goes on in, once the other parts of that are there too; else 0. */
  private long successor;

  /** The sequence that the client knows. */
  private long told;

  WatchPart(ServedWatch watch, ByteString start, ByteString end, long shardId, long sequence) {
    this.watch = watch;
    this.start = start;
    this.end = end;
    this.shardId = shardId;
    this.sequence = sequence;
    this.told = sequence;
  }

  ServedWatch watch() {
    return watch;
  }

  ByteString start() {
    return start;
  }

  ByteString end() {
    return end;
  }

  long shardId() {
    return shardId;
  }

  long sequence() {
    return feed == null ? sequence : feed.sequence();
  }

  boolean holds(ByteString key) {
    return KeyOrder.inRange(key, start, end);
  }

  /** An empty end is no bound. */
  boolean overlaps(ByteString from, @Nullable ByteString to) {
    return KeyOrder.isBefore(from, end) && KeyOrder.isBefore(start, to);
  }

  /** What a change of a range that {@link #overlaps} does to its keys. */
  WatchChange clip(WatchChange range) {
    return range.toBuilder()
        .setKey(KeyOrder.compare(range.getKey(), start) < 0 ? start : range.getKey())
        .setEnd(KeyOrder.isBefore(range.getEnd(), end) ? range.getEnd() : end)
        .build();
  }

  void join(Feed next) {
    feed = next;
    next.add(this);
  }

  /** Leaves its feed, if it has one. */
  void halt() {
    if (feed != null) {
      sequence = feed.sequence();
      feed.remove(this);
      feed = null;
    }
  }

  /** Whether it stands still for its client's sake. */
  boolean isParked() {
    return feed == null && successor == 0;
  }

  void awaitMerge(long newShardId) {
    halt();
    successor = newShardId;
  }

  long successor() {
    return successor;
  }

  boolean hasUntoldProgress() {
    return sequence() > told;
  }

  /** Its position at a sequence, for the client. */
  WatchPosition tell(long upTo) {
    told = upTo;
    return WatchPosition.newBuilder()
        .setStart(start.equals(watch.keys().start()) ? ByteString.EMPTY : start)
        .setEnd(end.equals(watch.keys().end()) ? ByteString.EMPTY : end)
        .setShardId(shardId)
        .setSequence(upTo)
        .build();
  }
}
