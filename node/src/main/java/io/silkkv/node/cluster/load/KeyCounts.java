package io.silkkv.node.cluster.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.datasketches.frequencies.ErrorType;
import org.apache.datasketches.frequencies.FrequentItemsSketch;

/**
 * Finds the most frequent keys of a stream, in under 100 KiB. It samples fewer keys the more there
 * are, so its cost does not grow with the load. Thread-safe; the lock is a leaf.
 */
final class KeyCounts {
  /** The sketch finds every key with more than about 1.5% of the stream. */
  private static final int SKETCH_SLOTS = 256;

  /** After so many samples, the stride doubles. */
  private static final int SAMPLES_PER_STRIDE = 256;

  /** A key must have been sampled more often to be more than chance. */
  private static final int CHANCE_SAMPLES = 8;

  private static final int KEPT_BYTES = 64;

  /**
   * @param hash of the whole key, which tells long keys with a common beginning apart
   */
  record Key(ByteString start, int size, int hash) {
    static Key of(ByteString key) {
      // A copy, because the key may share its array with a whole request.
      byte[] start = key.substring(0, Math.min(key.size(), KEPT_BYTES)).toByteArray();
      return new Key(ByteString.copyFrom(start), key.size(), key.hashCode());
    }

    String text() {
      return KeyText.format(start) + (size > KEPT_BYTES ? "..." : "");
    }
  }

  /** Odd, so that it does not fall in step with alternating calls. Written under the lock. */
  private volatile long stride = 1;

  @GuardedBy("this")
  private FrequentItemsSketch<Key> sketch = new FrequentItemsSketch<>(SKETCH_SLOTS);

  @GuardedBy("this")
  private int samples;

  /**
   * @param serial counts up by one with each key, in one or several series
   */
  void add(long serial, ByteString key) {
    if (serial % stride == 0) {
      sample(Key.of(key));
    }
  }

  private synchronized void sample(Key key) {
    long weight = stride;
    sketch.update(key, weight);
    if (++samples % SAMPLES_PER_STRIDE == 0) {
      stride = 2 * weight + 1;
    }
  }

  /** The estimated counts since the last call, the highest first. */
  synchronized Map<Key, Long> take() {
    Map<Key, Long> counts = new LinkedHashMap<>();
    long least = Math.max(CHANCE_SAMPLES * stride, sketch.getMaximumError());
    for (FrequentItemsSketch.Row<Key> row :
        sketch.getFrequentItems(least, ErrorType.NO_FALSE_POSITIVES)) {
      counts.put(row.getItem(), row.getEstimate());
    }
    stride = sketch.getStreamLength() / SAMPLES_PER_STRIDE / 2 | 1;
    sketch = new FrequentItemsSketch<>(SKETCH_SLOTS);
    samples = 0;
    return counts;
  }
}
