package io.silkkv.client;

import io.silkkv.router.Limits;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asynchronous writes to one key that are sent as one batch. Otherwise a hot key would take only
 * one write per round trip. Each stays a change of its own, with its own version and deadline.
 * Confined to the I/O thread.
 */
final class JoinedWrites {
  private static final int MAX_WRITES = Limits.MAX_INCREMENTS;

  private final List<WriteOperation<?>> writes = new ArrayList<>();
  private int bytes;

  JoinedWrites(WriteOperation<?> first) {
    writes.add(first);
    bytes = first.weight();
  }

  /** Whether a write always makes exactly one change to one key. */
  static boolean suits(WriteOperation<?> write) {
    WriteRequest request = write.request();
    return !write.isAwaited()
        && !write.isCommit()
        && request.getConditionsCount() == 0
        && request.getMutationsCount() == 1
        && !request.getMutations(0).hasDeleteRange()
        // That of an absent key takes no version.
        && !request.getMutations(0).hasTouch();
  }

  /** Appends a write if it suits and fits: the batch must stay a small call. */
  boolean add(WriteOperation<?> write) {
    if (!suits(write)
        || write.isObsolete()
        || writes.size() == MAX_WRITES
        || bytes + write.weight() >= Limits.ALONE_BYTES) {
      return false;
    }
    bytes += write.weight();
    return writes.add(write);
  }

  /**
   * The batch, whose end ends its writes.
   *
   * @param refused runs instead when the batch was refused: the fault may be that of one write
   */
  WriteOperation<?> write(WriteOrder.Calls calls, Runnable refused) {
    WriteRequest.Builder request = WriteRequest.newBuilder();
    long deadline = writes.get(0).deadlineNanos();
    for (WriteOperation<?> write : writes) {
      request.addMutations(write.request().getMutations(0));
      deadline += Math.max(0, write.deadlineNanos() - deadline);
      write.carried(true);
    }
    var whole = new WriteOperation<WriteResponse>(request.build(), response -> response, deadline);
    whole.ofTheClient();
    var unused =
        whole.future().whenComplete((response, failure) -> end(calls, refused, response, failure));
    return whole;
  }

  private void end(
      WriteOrder.Calls calls,
      Runnable refused,
      WriteResponse response,
      @Nullable Throwable failure) {
    if (failure instanceof KvException.InvalidRequest invalid && !invalid.maybeApplied()) {
      writes.forEach(write -> write.carried(false));
      refused.run();
      return;
    }
    for (int i = 0; i < writes.size(); i++) {
      WriteOperation<?> write = writes.get(i);
      calls.finish(
          write,
          failure == null
              ? write.completion(part(response, i))
              : () -> write.future().completeExceptionally(failure));
    }
  }

  /** The changes of a batch have consecutive versions. */
  private StreamReply part(WriteResponse whole, int index) {
    long version = whole.getVersion() - (writes.size() - 1 - index);
    WriteResponse.Builder part = whole.toBuilder().setVersion(version).clearCounters();
    if (increments(writes.get(index))) {
      part.addCounters(
          whole.getCounters(
              (int) writes.stream().limit(index).filter(JoinedWrites::increments).count()));
    }
    return StreamReply.newBuilder().setWrite(part).build();
  }

  private static boolean increments(WriteOperation<?> write) {
    return write.request().getMutations(0).hasIncrement();
  }
}
