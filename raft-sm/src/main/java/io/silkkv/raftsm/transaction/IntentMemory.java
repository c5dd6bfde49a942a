package io.silkkv.raftsm.transaction;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts the heap that intents take, on a node or in one of its shards. The leader's node keeps the
 * limits by proposing no further prepares: a replica must hold whatever the log says. Thread-safe.
 */
public final class IntentMemory {
  /** Each flush of a shard copies its intents several times. */
  private static final long SHARD_BYTES = 8 << 20;

  private final @Nullable IntentMemory node;
  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  /** Of a node. */
  public IntentMemory(long limitBytes) {
    this(null, limitBytes);
  }

  private IntentMemory(@Nullable IntentMemory node, long limitBytes) {
    this.node = node;
    this.limitBytes = limitBytes;
  }

  /** Of a further shard of this node. */
  public IntentMemory newShard() {
    return new IntentMemory(this, SHARD_BYTES);
  }

  /** Of all shards of the node together. */
  public IntentMemory node() {
    return node == null ? this : node;
  }

  /** Negative bytes are given back. */
  public void add(long bytes) {
    usedBytes.addAndGet(bytes);
    if (node != null) {
      node.add(bytes);
    }
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  /** Negative beyond the limit. */
  public long freeBytes() {
    return limitBytes - usedBytes();
  }
}
