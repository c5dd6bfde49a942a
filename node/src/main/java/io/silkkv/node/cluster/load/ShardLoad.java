package io.silkkv.node.cluster.load;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls that one replica serves. A call costs one atomic increment; keys are sampled only while
 * the shard is busy. Any thread counts, and one at a time calls the other methods.
 */
final class ShardLoad {
  static final int SAMPLES = 64;

  /** So many of the newer samples on one side of the older ones' middle show keys that move on. */
  private static final double DRIFT = 0.9;

  /** A call on two shards costs several on one, so a cut may part one call in so many at most. */
  private static final int PARTED_ONE_IN = 8;

  /** The smallest and the largest key of a call. */
  private record Span(ByteString first, ByteString last) {
    boolean isPartedAt(ByteString cut) {
      return KeyOrder.compare(first, cut) < 0 && KeyOrder.compare(cut, last) <= 0;
    }
  }

  private final AtomicLong reads = new AtomicLong();
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong sampled = new AtomicLong();
  private final AtomicReferenceArray<@Nullable Span> ring = new AtomicReferenceArray<>(SAMPLES);

  /** Every so many calls a key is kept; 0 for none. Written by the thread that polls. */
  private volatile long stride;

  // Below: used by the thread that polls.
  private long readsBefore;
  private long writesBefore;
  private double readRate;
  private double writeRate;

  /** Returns the number of reads so far. */
  @CanIgnoreReturnValue
  long read(Supplier<Stream<ByteString>> keys) {
    return sample(reads.incrementAndGet(), keys);
  }

  /** Returns the number of writes so far. */
  @CanIgnoreReturnValue
  long written(Supplier<Stream<ByteString>> keys) {
    return sample(writes.incrementAndGet(), keys);
  }

  private long sample(long call, Supplier<Stream<ByteString>> keys) {
    long every = stride;
    if (every > 0 && call % every == 0) {
      Span span =
          new Span(
              copy(keys.get().min(KeyOrder::compare).orElseThrow()),
              copy(keys.get().max(KeyOrder::compare).orElseThrow()));
      ring.set((int) (sampled.getAndIncrement() % SAMPLES), span);
    }
    return call;
  }

  /** A key may share its array with a whole request. */
  private static ByteString copy(ByteString key) {
    return ByteString.copyFrom(key.toByteArray());
  }

  /**
   * Moves the rates towards those since the last poll. After a window they have gone 95 % of the
   * way.
   *
   * @param busy calls per second from which keys are sampled
   */
  void poll(double seconds, double windowSeconds, double busy) {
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
   * The smallest keys of recent calls, oldest first. None before there are enough, and none where a
   * split would be followed by the next without any gain: while keys ascend or descend, all further
   * calls go to one half, and a batch of keys from all over the shard goes to both.
   */
  List<ByteString> keys() {
    long next = sampled.get();
    List<Span> spans = new ArrayList<>();
    for (int i = 0; i < SAMPLES && next >= SAMPLES; i++) {
      Span span = ring.get((int) ((next + i) % SAMPLES));
      if (span != null) {
        spans.add(span);
      }
    }
    List<ByteString> keys = spans.stream().map(Span::first).toList();
    return keys.size() < SAMPLES || drifts(keys) || isPartedAt(middle(keys), spans)
        ? List.of()
        : keys;
  }

  private static ByteString middle(List<ByteString> keys) {
    return keys.stream().sorted(KeyOrder::compare).toList().get(keys.size() / 2);
  }

  private static boolean isPartedAt(ByteString cut, List<Span> spans) {
    return spans.stream().filter(span -> span.isPartedAt(cut)).count() > SAMPLES / PARTED_ONE_IN;
  }

  private static boolean drifts(List<ByteString> keys) {
    int half = keys.size() / 2;
    ByteString middle = middle(keys.subList(0, half));
    int side =
        keys.subList(half, keys.size()).stream()
            .mapToInt(key -> Integer.signum(KeyOrder.compare(key, middle)))
            .sum();
    return Math.abs(side) >= DRIFT * half;
  }
}
