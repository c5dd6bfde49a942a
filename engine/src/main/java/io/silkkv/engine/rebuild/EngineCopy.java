package io.silkkv.engine.rebuild;

import io.silkkv.engine.api.Slice;
import java.io.IOException;

/** The keys of an engine at one sequence, of which some may be unreadable. Not thread-safe. */
public interface EngineCopy {
  /** The sequence of the last mutation that it holds. */
  long sequence();

  /**
   * Reports the newest value of each key in a range, also an expired one, and what is unreadable.
   */
  void scan(RebuildRange range, Visitor visitor) throws IOException, InterruptedException;

  /** Is called in key order. */
  interface Visitor {
    /**
     * The slices are valid during the call.
     *
     * @param expiresAt 0 without a TTL
     */
    void value(Slice key, long version, long expiresAt, Slice value);

    /**
     * @param version if the range is one key that only lacks its value: its version; otherwise 0
     */
    void unreadable(RebuildRange range, long version) throws IOException, InterruptedException;
  }

  /** This copy, with its unreadable keys taken from another one wherever both must be equal. */
  default EngineCopy patchedBy(EngineCopy other) {
    return new PatchedCopy(this, other);
  }
}
