package io.silkkv.node.rpc.read;

import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A sample of the keys that this node has read lately, 2 MiB at most. Thread-safe. */
public final class RecentReads {
  private static final int KEYS = 8_192;
  private static final int LONGEST_KEY = 256;

  /** One read in this many is kept. A prime does not fall in step with a coarse clock. */
  private static final int STRIDE = 17;

  private final AtomicReferenceArray<@Nullable ByteString> ring = new AtomicReferenceArray<>(KEYS);

  /** The slot that was written last. A race loses a sample. */
  private volatile int last;

  /**
   * @param chance any number that differs between reads, such as their time. A shared counter would
   *     make all gets contend
   */
  void add(ByteString key, long chance) {
    if (chance % STRIDE == 0 && key.size() <= LONGEST_KEY) {
      int slot = (last + 1) % KEYS;
      last = slot;
      // A copy, because the key may share its array with a whole request.
      ring.set(slot, ByteString.copyFrom(key.asReadOnlyByteBuffer()));
    }
  }

  /** Distinct keys, the newest first. */
  List<ByteString> of(Predicate<ByteString> wanted, int limit) {
    Set<ByteString> keys = new LinkedHashSet<>();
    int newest = last;
    for (int age = 0; age < KEYS && keys.size() < limit; age++) {
      ByteString key = ring.get(Math.floorMod(newest - age, KEYS));
      if (key != null && wanted.test(key)) {
        keys.add(key);
      }
    }
    return List.copyOf(keys);
  }
}
