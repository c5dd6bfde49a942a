package io.silkkv.raftsm.recover;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.command.Split;
import io.silkkv.router.Limits;
import io.silkkv.router.Merge;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The widest range that maps and logs give each shard. An engine does not store its range, and may
 * be older or newer than any map. But a shard's start never changes, and its end only shrinks. Not
 * thread-safe.
 */
final class KnownRanges {
  private final Map<Long, Range> ranges = new HashMap<>();

  /** The keys of {@code [start, end)}. */
  record Range(Slice start, Slice end) {}

  @Nullable Range of(long shardId) {
    return ranges.get(shardId);
  }

  static Range of(Shard shard) {
    return new Range(
        slice(shard.start()),
        slice(Objects.requireNonNullElse(shard.end(), Limits.BEHIND_ALL_KEYS)));
  }

  void learn(ShardMap map) {
    for (Shard shard : map.shards()) {
      Range range = of(shard);
      add(shard.shardId(), range.start(), range.end());
      if (shard.split() != null) {
        add(shard.split().newShardId(), slice(shard.split().at()), range.end());
      }
    }
    for (Merge merge : map.merges()) {
      add(
          merge.newShardId(),
          of(Objects.requireNonNull(map.byId(merge.left()))).start(),
          of(Objects.requireNonNull(map.byId(merge.right()))).end());
    }
  }

  void learn(LogEntry entry) {
    ShardSetChange change = entry instanceof LogEntry.Change changing ? changing.change() : null;
    if (entry instanceof LogEntry.SoloSplit solo) {
      add(solo.split());
    } else if (change instanceof ShardSetChange.SplitShard divide) {
      add(divide.split());
    } else if (change instanceof ShardSetChange.Merge merge) {
      add(merge.newShardId(), merge.start(), merge.end());
    }
  }

  private void add(Split split) {
    add(split.newShardId(), split.at(), split.end());
  }

  private void add(long shardId, Slice start, Slice end) {
    ranges.merge(
        shardId,
        new Range(start.copy(), end.copy()),
        (one, other) -> one.end().compareTo(other.end()) < 0 ? other : one);
  }

  static Slice slice(ByteString key) {
    return Slice.wrap(key.toByteArray());
  }
}
