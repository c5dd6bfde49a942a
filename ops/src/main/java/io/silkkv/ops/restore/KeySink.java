package io.silkkv.ops.restore;

import io.silkkv.engine.api.Slice;
import java.io.IOException;

/** Takes the keys of a {@link RestoreSource} in order. The slices are valid during the call. */
@FunctionalInterface
interface KeySink {
  /** In place of a TTL. */
  long PERMANENT = 0;

  /**
   * @param millisLeft of its TTL at the source's date, or {@link #PERMANENT}
   */
  void accept(Slice key, Slice value, long millisLeft) throws IOException, InterruptedException;

  /** What is left of a TTL some time later. One that has ended must not become permanent. */
  static long aged(long millisLeft, long passedMillis) {
    return millisLeft == PERMANENT
        ? PERMANENT
        : Math.max(1, millisLeft - Math.max(0, passedMillis));
  }
}
