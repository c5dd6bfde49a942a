package io.silkkv.node.serve.rpc.call;

import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;

/** Estimates of the heap that requests and replies take. Many small items outweigh their bytes. */
public final class Footprint {
  /** A key, value or entry: its message, byte string and array. */
  public static final int ITEM_BYTES = 96;

  /** A reply up to this size is no larger than an error, so refusing it saves nothing. */
  public static final int SMALL_REPLY_BYTES = 512;

  static final int CALL_BYTES = 768;
  private static final int REPLY_BYTES = 192;

  /** From this size on a collector may give an array regions of its own, and leave half unused. */
  private static final int HUMONGOUS_BYTES = 1 << 20;

  /** The size of a log entry. A larger commit is cut into parts, and is never one array. */
  private static final int ENTRY_BYTES = 3 << 20;

  private Footprint() {}

  public static long ofBytes(long bytes) {
    return bytes < HUMONGOUS_BYTES ? bytes : 2 * bytes;
  }

  public static long ofValue(int length) {
    return ITEM_BYTES + ofBytes(length);
  }

  /**
   * Of a call while it waits. A write has its bytes in the request, the command and the log entry,
   * and its items in the first two.
   */
  public static long of(StreamCall call) {
    long bytes = call.getSerializedSize();
    if (!StreamCalls.isWrite(call)) {
      long keys = (long) call.getBatchGet().getKeysCount() + call.getSnapshotGet().getKeysCount();
      return CALL_BYTES + bytes + keys * ITEM_BYTES;
    }
    WriteRequest write = StreamCalls.write(call);
    long items = (long) write.getMutationsCount() + write.getConditionsCount();
    long copy = Math.min(ofBytes(bytes), bytes + ENTRY_BYTES);
    return CALL_BYTES + Math.max(3 * copy, 2 * (bytes + items * ITEM_BYTES));
  }

  public static long of(StreamReply reply) {
    long items = (long) reply.getBatchGet().getValuesCount() + reply.getScan().getEntriesCount();
    return REPLY_BYTES + ofBytes(reply.getSerializedSize()) + items * ITEM_BYTES;
  }
}
