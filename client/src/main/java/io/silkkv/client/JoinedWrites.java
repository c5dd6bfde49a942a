package io.silkkv.client;

import io.silkkv.router.Limits;
import io.silkkv.v1.Mutation;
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

  /** Whether a write makes exactly one change to one key, or is a touch of a present key. */
  static boolean suits(WriteOperation<?> write) {
    WriteRequest request = write.request();
    if (write.isAwaited() || request.getMutationsCount() != 1 || request.getSkipCounters()) {
      return false;
    }
    Mutation change = request.getMutations(0);
    if (!change.hasTouch()) {
      return request.getConditionsCount() == 0
          && !change.hasDeleteRange()
          && !change.hasBoundedIncrement();
    }
    return request.getConditionsCount() == 1
        && request.getConditions(0).hasPresent()
        && request.getConditions(0).getKey().equals(change.getTouch().getKey());
  }

  /** Appends a write if it suits and fits: the batch must stay a small call. */
  boolean add(WriteOperation<?> write) {
    if (!suits(write)
        || !mayFollow(change(write))
        || write.isObsolete()
        || writes.size() == MAX_WRITES
        || bytes + write.weight() >= Limits.ALONE_BYTES) {
      return false;
    }
    bytes += write.weight();
    return writes.add(write);
  }

  /**
   * The batch has only the condition of its first write. So only touches follow a first touch, and
   * any other touch needs a change before it that leaves the key present.
   */
  private boolean mayFollow(Mutation next) {
    return change(writes.get(0)).hasTouch()
        ? next.hasTouch()
        : !next.hasTouch() || !change(writes.getLast()).hasDelete();
  }

  /**
   * The batch, whose end ends its writes.
   *
   * @param refused runs instead when the batch was refused: the fault may be that of one write
   */
  WriteOperation<?> write(WriteOrder.Calls calls, Runnable refused) {
    WriteRequest.Builder request =
        WriteRequest.newBuilder().addAllConditions(writes.get(0).request().getConditionsList());
    long deadline = writes.get(0).deadlineNanos();
    for (WriteOperation<?> write : writes) {
      request.addMutations(change(write));
      deadline += Math.max(0, write.deadlineNanos() - deadline);
      write.carried(true);
    }
    var batch = new WriteOperation<WriteResponse>(request.build(), response -> response, deadline);
    batch.ofTheClient();
    var _ =
        batch.future().whenComplete((response, failure) -> end(calls, refused, response, failure));
    return batch;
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
  private StreamReply part(WriteResponse batch, int index) {
    long version = batch.getApplied() ? batch.getVersion() - (writes.size() - 1 - index) : 0;
    WriteResponse.Builder part =
        batch.toBuilder().setVersion(version).clearCounters().clearVersions();
    if (increments(writes.get(index))) {
      part.addCounters(
          batch.getCounters(
              (int) writes.stream().limit(index).filter(JoinedWrites::increments).count()));
    }
    return StreamReply.newBuilder().setWrite(part).build();
  }

  private static boolean increments(WriteOperation<?> write) {
    return change(write).hasIncrement();
  }

  private static Mutation change(WriteOperation<?> write) {
    return write.request().getMutations(0);
  }
}
