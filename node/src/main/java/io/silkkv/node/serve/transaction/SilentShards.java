package io.silkkv.node.serve.transaction;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The shards that leave this node's steps of transactions unanswered. Thread-safe. */
final class SilentShards {
  private static final long SILENT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Longer than the {@link IntentResolver} pauses between its inquiries. */
  private static final long FORGET_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Supplier<ShardMap> map;
  private final LongSupplier nanoTime;
  private final Map<Long, Unanswered> byShard = new ConcurrentHashMap<>();

  private record Unanswered(long firstNanos, long lastNanos) {}

  SilentShards(Supplier<ShardMap> map, LongSupplier nanoTime) {
    this.map = map;
    this.nanoTime = nanoTime;
  }

  /** The shard of this key owes an answer. */
  void asked(Slice key) {
    long now = nanoTime.getAsLong();
    byShard.compute(
        shardOf(key).shardId(),
        (id, known) -> new Unanswered(known == null ? now : known.firstNanos(), now));
  }

  /** The log of this key's shard has applied a step. */
  void answered(Slice key) {
    byShard.remove(shardOf(key).shardId());
  }

  boolean isSilent(Slice key) {
    Unanswered known = byShard.isEmpty() ? null : byShard.get(shardOf(key).shardId());
    return known != null && nanoTime.getAsLong() - known.firstNanos() >= SILENT_AFTER_NANOS;
  }

  /** The silent ones of the shards that vote on a transaction. */
  List<Shard> among(List<PartSpan> spans) {
    return spans.stream().map(PartSpan::first).filter(this::isSilent).map(this::shardOf).toList();
  }

  /** Forgets the shards that nobody asks any more. */
  void prune() {
    long now = nanoTime.getAsLong();
    byShard.values().removeIf(known -> now - known.lastNanos() > FORGET_AFTER_NANOS);
  }

  Shard shardOf(Slice key) {
    return map.get().find(ByteString.copyFrom(key.toByteBuffer()));
  }

  /** Names a silent shard in a message, with the nodes that an operator should look at. */
  static String describe(Shard shard) {
    return "shard "
        + shard.shardId()
        + " (on "
        + shard.replicas().stream()
            .map(ReplicaRef::nodeId)
            .sorted()
            .collect(Collectors.joining(", "))
        + "), which does not answer";
  }
}
