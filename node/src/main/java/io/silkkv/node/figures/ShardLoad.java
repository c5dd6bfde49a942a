package io.silkkv.node.figures;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The calls that one replica serves. A call costs one atomic increment; keys are sampled only while
 * the shard is busy. Any thread counts, and one at a time calls the other methods.
 */
final class ShardLoad {
  static final int SAMPLES = 64;

  /** So many of the newer samples on one side of the older ones' middle show keys that move on. */
  private static final double DRIFT = 0.9;

  private final AtomicLong reads = new AtomicLong();
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong sampled = new AtomicLong();
  private final AtomicReferenceArray<@Nullable ByteString> ring =
      new AtomicReferenceArray<>(SAMPLES);

  /** Every so many calls a key is kept; 0 for none. Written by the thread that looks. */
  private volatile long stride;

  // Below: used by the thread that looks.
  private long readsBefore;
  private long writesBefore;
  private double readRate;
  private double writeRate;

  /** Returns the number of reads so far. */
  @CanIgnoreReturnValue
  long read(ByteString key) {
    return sample(reads.incrementAndGet(), key);
  }

  /** Returns the number of writes so far. */
  @CanIgnoreReturnValue
  long written(ByteString key) {
    return sample(writes.incrementAndGet(), key);
  }

  private long sample(long call, ByteString key) {
    long every = stride;
    if (every > 0 && call % every == 0) {
      // A copy, because the key may share its array with a whole request.
      ring.set((int) (sampled.getAndIncrement() % SAMPLES), ByteString.copyFrom(key.toByteArray()));
    }
    return call;
  }

  /**
   * Moves the rates towards those since the last look. After a window they have gone 95 % of the
   * way.
   *
   * @param busy calls per second from which keys are sampled
   */
  void look(double seconds, double windowSeconds, double busy) {
    long readsNow = reads.get();
    long writesNow = writes.get();
    double weight = 1 - Math.exp(-3 * seconds / windowSeconds);
    readRate += weight * ((readsNow - readsBefore) / seconds - readRate);
    writeRate += weight * ((writesNow - writesBefore) / seconds - writeRate);
    readsBefore = readsNow;
    writesBefore = writesNow;
    double rate = readRate + writeRate;
    if (rate >= busy) {
      // The ring spans half a window. An odd stride does not fall in step with alternating calls.
      stride = (long) (rate * windowSeconds / 2 / SAMPLES) | 1;
    } else if (stride > 0 || sampled.get() > 0) {
      stride = 0;
      sampled.set(0);
      // Few shards are busy at a time, but any number may have been, with a MiB of long keys each.
      for (int i = 0; i < SAMPLES; i++) {
        ring.set(i, null);
      }
    }
  }

  double readsPerSecond() {
    return readRate;
  }

  double writesPerSecond() {
    return writeRate;
  }

  /**
   * Keys of recent calls, oldest first. None before there are enough, and none while keys ascend or
   * descend: all further calls would go to one half of a split, which would be split again.
   */
  List<ByteString> keys() {
    long next = sampled.get();
    List<ByteString> keys = new ArrayList<>();
    for (int i = 0; i < SAMPLES && next >= SAMPLES; i++) {
      ByteString key = ring.get((int) ((next + i) % SAMPLES));
      if (key != null) {
        keys.add(key);
      }
    }
    return keys.size() < SAMPLES || drifts(keys) ? List.of() : keys;
  }

  private static boolean drifts(List<ByteString> keys) {
    int half = keys.size() / 2;
    ByteString middle =
        keys.subList(0, half).stream().sorted(KeyOrder::compare).toList().get(half / 2);
    int side =
        keys.subList(half, keys.size()).stream()
            .mapToInt(key -> Integer.signum(KeyOrder.compare(key, middle)))
            .sum();
    return Math.abs(side) >= DRIFT * half;
  }
}
