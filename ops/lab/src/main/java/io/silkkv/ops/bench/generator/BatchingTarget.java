package io.silkkv.ops.bench.generator;

import io.silkkv.ops.bench.load.AsyncLoadTarget;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Stores each key of a load as a batch of keys that are scattered over its shard. A log entry costs
 * more CPU than its bytes, so only batches let a small machine keep a disk busy.
 *
 * <p>Each member of a batch holds the value under a mask of its own, so that no compression finds
 * the copies. A get reads any one member, so all data is read, and checked as usual. Thread-safe.
 */
final class BatchingTarget implements AsyncLoadTarget {

  private static final HexFormat HEX = HexFormat.of();

  private final ClusterTarget store;
  private final String prefix;
  private final int keys;
  private final int shards;
  private final byte[][] masks;
  private final AtomicInteger reads = new AtomicInteger();

  /**
   * @param prefix of the load's keys, which go on with sixteen hex digits
   */
  BatchingTarget(ClusterTarget store, String prefix, ClusterLoad load) {
    this.store = store;
    this.prefix = prefix;
    this.keys = load.batch();
    this.shards = load.shards();
    this.masks = new byte[keys][load.valueBytes()];
    SplittableRandom random = new SplittableRandom(0);
    List.of(masks).forEach(random::nextBytes);
  }

  @Override
  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    long place = place(key);
    List<ClusterTarget.Put> puts = new ArrayList<>(keys);
    for (int member = 0; member < keys; member++) {
      puts.add(new ClusterTarget.Put(key(place, member), masked(value, member)));
    }
    return store.putAll(puts);
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(byte[] key) {
    int member = Math.floorMod(reads.getAndIncrement(), keys);
    return store
        .get(key(place(key), member))
        .thenApply(value -> value == null ? null : masked(value, member));
  }

  private long place(byte[] key) {
    return HexFormat.fromHexDigitsToLong(
        new String(key, StandardCharsets.US_ASCII).substring(prefix.length()));
  }

  private byte[] key(long place, int member) {
    long scattered =
        new SplittableRandom(new SplittableRandom(place).nextLong() + member).nextLong();
    long width = Long.divideUnsigned(-1, shards);
    long shard = Math.min(Long.divideUnsigned(place, width), shards - 1);
    // The exact boundaries lie up to one key per shard further.
    long within = shards + Long.remainderUnsigned(scattered, width - shards);
    return (prefix + HEX.toHexDigits(shard * width + within)).getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Its own inverse. Zeros stay, so that the value compresses as well as before. A wrong answer may
   * have another length.
   */
  private byte[] masked(byte[] value, int member) {
    byte[] mask = masks[member];
    byte[] masked = value.clone();
    for (int i = 0; i < Math.min(masked.length, mask.length); i++) {
      if (masked[i] != 0 && masked[i] != mask[i]) {
        masked[i] ^= mask[i];
      }
    }
    return masked;
  }

  @Override
  public void close() {
    store.close();
  }
}
