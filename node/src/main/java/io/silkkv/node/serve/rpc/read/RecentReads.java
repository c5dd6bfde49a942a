package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The first keys that this node has read from memory since the last {@link #take}. So a light load
 * is kept whole, and a get of a heavy one mostly only finds the sample full. Thread-safe; a race
 * loses a key, or keeps it for the next time.
 */
public final class RecentReads {
  private static final int PLACES = 1_024;

  /** A key takes one more place for so many bytes of its own, which travel to the followers. */
  private static final int KEY_BYTES = 64;

  /** And for so many of its value, which they read. */
  private static final int VALUE_BYTES = 16 << 10;

  private record Read(long shardId, ByteString key) {}

  private final AtomicReferenceArray<@Nullable Read> reads = new AtomicReferenceArray<>(PLACES);
  private final AtomicInteger used = new AtomicInteger();

  void add(long shardId, ByteString key, int valueBytes) {
    if (used.get() >= PLACES) {
      return;
    }
    int place = used.getAndAdd(1 + key.size() / KEY_BYTES + valueBytes / VALUE_BYTES);
    if (place < PLACES) {
      // A copy, because the key may share its array with a whole request.
      reads.set(place, new Read(shardId, ByteString.copyFrom(key.asReadOnlyByteBuffer())));
    }
  }

  /** Empties the sample. Returns its keys by shard id, both in the order of their first reads. */
  Map<Long, Set<ByteString>> take() {
    Map<Long, Set<ByteString>> keys = new LinkedHashMap<>();
    int places = Math.min(used.get(), PLACES);
    for (int place = 0; place < places; place++) {
      Read read = reads.getAndSet(place, null);
      if (read != null) {
        keys.computeIfAbsent(read.shardId(), id -> new LinkedHashSet<>()).add(read.key());
      }
    }
    used.set(0);
    return keys;
  }
}
