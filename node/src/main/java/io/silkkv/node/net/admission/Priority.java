package io.silkkv.node.net.admission;

import com.google.protobuf.ByteString;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Condition;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PinRequest;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;

/** A call's claim on a busy node, from the highest to the lowest. */
public enum Priority {
  /** Frees something, advances a transaction that holds locks, or is a node's own request. */
  CONTROL,
  /** Extends the TTL of locks or ephemeral keys, which are lost if it comes late. */
  RENEWAL,
  /** A step of a transaction or view that holds nothing yet. Its coordinator has admitted it. */
  STEP,
  /** Any other call of a client. */
  FOREGROUND,
  /** A call that its client, or the client's role, has marked as able to wait. */
  BACKGROUND;

  /** The largest value that a renewal may compare. Locks and ephemeral keys have smaller ones. */
  private static final int RENEWED_VALUE_BYTES = 4 << 10;

  /**
   * Classifies a call. Only its shape can make it a renewal, since any call could carry a flag.
   *
   * @param header that of the call
   */
  public static Priority of(StreamCall call, RequestHeader header) {
    if (call.hasPart()) {
      return finishesTransaction(call) || call.getPart().getHoldsLocks() ? CONTROL : STEP;
    }
    WriteRequest write = call.hasCommit() ? call.getCommit() : call.getWrite();
    if (call.hasPin()) {
      PinRequest pin = call.getPin();
      return pin.hasTake() && !pin.getTake().hasHold() ? STEP : CONTROL;
    }
    if (header.getShardId() == ShardMap.META_SHARD_ID
        || call.hasReadIndex()
        || call.hasReleaseView()
        || write.hasCloseSession()) {
      return CONTROL;
    }
    if (isRenewal(write)) {
      return RENEWAL;
    }
    return header.getBackground() ? BACKGROUND : FOREGROUND;
  }

  /** Whether a call is the commit or abort that releases a transaction's locks in a shard. */
  public static boolean finishesTransaction(StreamCall call) {
    ByteString step = call.getPart().getStep();
    return !step.isEmpty() && StepCodec.finishes(step.byteAt(0));
  }

  /**
   * A client renews by touching keys, each on the condition of its value. A lease then adds a
   * condition on the version of each.
   */
  private static boolean isRenewal(WriteRequest write) {
    int keys = write.getMutationsCount();
    int conditions = write.getConditionsCount();
    if (keys == 0 || (conditions != keys && conditions != 2 * keys)) {
      return false;
    }
    for (int i = 0; i < conditions; i++) {
      Condition condition = write.getConditions(i);
      Mutation mutation = write.getMutations(i % keys);
      if (!mutation.hasTouch()
          || !condition.getKey().equals(mutation.getTouch().getKey())
          || !(i < keys ? comparesSmallValue(condition) : condition.hasVersionEquals())) {
        return false;
      }
    }
    return true;
  }

  private static boolean comparesSmallValue(Condition condition) {
    return condition.hasValueEquals() && condition.getValueEquals().size() <= RENEWED_VALUE_BYTES;
  }

  /**
   * Whether others depend on such a call, so that it overtakes and is served up to its deadline.
   */
  public boolean isUrgent() {
    return this == CONTROL || this == RENEWAL;
  }

  /** Whether such a call counts as a client's load: for the limits of roles, and in statistics. */
  public boolean isClientLoad() {
    return isForeground() || this == BACKGROUND;
  }

  /** Whether it is load that background calls yield to, and whose waits show an overload. */
  public boolean isForeground() {
    return this == FOREGROUND || this == RENEWAL;
  }
}
