package io.silkkv.node.rpc;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.replica.Replica;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Where a read happens, and what must still hold when it is answered.
 *
 * @param replica of this node
 * @param maxAge how old the answer may be; null for a linearizable read, which may take its time
 */
record ReadSite(Replica replica, @Nullable Duration maxAge) {
  /** Whether a key that was read before this call belongs to another shard. */
  boolean lost(ByteString key) {
    Slice end = replica.end();
    return end != null && Bytes.slice(key).compareTo(end) >= 0;
  }

  /**
   * Whether keys of a range that was read before this call belong to another shard.
   *
   * @param rangeEnd behind its last key; null when it has no bound
   */
  boolean lostBefore(@Nullable ByteString rangeEnd) {
    Slice end = replica.end();
    return end != null && (rangeEnd == null || Bytes.slice(rangeEnd).compareTo(end) > 0);
  }

  /**
   * Whether what was read before this call may be older than allowed. A pause of the process
   * between the read and its answer counts too.
   */
  boolean tooOld() {
    return maxAge != null && !replica.fresherThan(maxAge);
  }
}
