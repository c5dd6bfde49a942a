package io.silkkv.engine.range;

import io.silkkv.engine.api.Slice;
import java.util.List;

/**
 * Lists of range tombstones that follow each other in key order, as those of one level do.
 *
 * @param parts at least one, and none is empty
 */
record FragmentRun(List<RangeDeletions> parts) {
  /**
   * The last part that begins at or before a key, or else the first. No other can cover the key.
   */
  int indexFor(Slice key) {
    int low = 0;
    int high = parts.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (parts.get(middle).fragment(0).compareStartTo(key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  RangeDeletions partFor(Slice key) {
    return parts.get(indexFor(key));
  }
}
