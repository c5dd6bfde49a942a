package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.wait.OverdueKeyException;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.raftsm.transaction.Overtakes;
import io.silkkv.v1.ReadMode;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Where a read happens, and what must still hold when it is answered. Thread-safe. */
final class ReadSite {
  private final Replica replica;
  private final @Nullable Duration maxAge;
  private final Locks locks;

  /** {@link Locks#lapsedAt} before the read. */
  private final long lapsedAt;

  private volatile long overtakesMark;

  /**
   * @param replica of this node
   * @param maxAge how old the answer may be; null for a linearizable read, which may take its time
   */
  ReadSite(Replica replica, @Nullable Duration maxAge) {
    this.replica = replica;
    this.maxAge = maxAge;
    this.locks = replica.locks();
    this.lapsedAt = locks.lapsedAt();
    this.overtakesMark = locks.overtakes().mark();
  }

  Replica replica() {
    return replica;
  }

  @Nullable Duration maxAge() {
    return maxAge;
  }

  /** Before each look for the locks on the read's keys. */
  void markOvertakes() {
    overtakesMark = locks.overtakes().mark();
  }

  /**
   * Whether a linearizable read may have seen a change that commutes before an earlier one; see
   * {@link Overtakes}. A checkpoint brings other locks, which know nothing of the past.
   */
  @SuppressWarnings("ReferenceEquality")
  boolean overtaken(Supplier<Access> read) {
    return maxAge == null
        && (replica.locks() != locks || locks.overtakes().since(overtakesMark, read));
  }

  /**
   * {@link Replica#millisLeft} of a key that a call has found.
   *
   * @throws OverdueKeyException if the call is for the leader or linearizable at it, and came after
   *     the key's end
   */
  long millisLeft(PendingCall call, long expiresAt) {
    if (expiresAt != 0 && isLeaders(call) && replica.isOverdue(expiresAt, call.arrivalNanos())) {
      throw new OverdueKeyException(replica);
    }
    return replica.millisLeft(expiresAt);
  }

  /** A leader that was confirmed may have stepped down while the call waited for a lock or disk. */
  private boolean isLeaders(PendingCall call) {
    return call.header().getRead() == ReadMode.READ_LEADER || (maxAge == null && replica.leads());
  }

  /** Whether a key that was read before this call belongs to another shard, or may be locked. */
  boolean lost(ByteString key) {
    Slice end = replica.end();
    return lapsed() || (end != null && ByteStrings.slice(key).compareTo(end) >= 0);
  }

  /**
   * Whether {@link #lost} holds for any key of a range.
   *
   * @param rangeEnd behind its last key; null when it has no bound
   */
  boolean lostBefore(@Nullable ByteString rangeEnd) {
    Slice end = replica.end();
    return lapsed()
        || (end != null && (rangeEnd == null || ByteStrings.slice(rangeEnd).compareTo(end) > 0));
  }

  private boolean lapsed() {
    return replica.locks().lapsedAt() != lapsedAt;
  }

  /**
   * Whether what was read before this call may be older than allowed. A pause of the process
   * between the read and its answer counts too.
   */
  boolean tooOld() {
    return maxAge != null && !replica.fresherThan(maxAge);
  }
}
