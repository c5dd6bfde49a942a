package io.silkkv.client;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A queue of the calls that wait in the client because the cluster is busy (adaptive LIFO). They
 * resume in their order, so that a burst finishes in time if it can. Once one has too little time
 * left, not all can be, and the newest go first: in their old order, each call would be sent only
 * when its deadline is near. Writes that may have been applied go before all others, since only a
 * retry can end that doubt.
 *
 * <p>Bounded by the client's limit of calls in flight. Confined to the I/O thread.
 */
final class HeldCalls {
  private static final ErrorDetail BUSY =
      KvErrors.refused(
          Reason.OVERLOADED,
          "the cluster is overloaded, so the call waited in the client; send fewer calls, or add"
              + " capacity");

  private final ArrayDeque<Operation<?>> calls = new ArrayDeque<>();
  private final ArrayDeque<Operation<?>> inDoubt = new ArrayDeque<>(0);
  private boolean newestFirst;

  boolean isEmpty() {
    return calls.isEmpty() && inDoubt.isEmpty();
  }

  int size() {
    return calls.size() + inDoubt.size();
  }

  void add(Operation<?> operation) {
    if (operation.lastFailure() == null) {
      operation.blocked(BUSY);
    }
    newestFirst &= !calls.isEmpty();
    if (operation.maybeApplied()) {
      inDoubt.add(operation);
    } else if (operation.attempts() > 0) {
      // A retry is older than the calls that have not been sent yet.
      calls.addFirst(operation);
    } else {
      calls.addLast(operation);
    }
  }

  /**
   * Resumes calls for as long as their limit admits them.
   *
   * @param latencyNanos how long a call takes now
   * @param resume sends a call, or ends it
   */
  void release(
      BooleanSupplier admits, long nowNanos, long latencyNanos, Consumer<Operation<?>> resume) {
    while (!inDoubt.isEmpty() && admits.getAsBoolean()) {
      resume.accept(inDoubt.remove());
    }
    while (!calls.isEmpty() && admits.getAsBoolean()) {
      newestFirst |= calls.getFirst().lacksTime(nowNanos, latencyNanos);
      resume.accept(newestFirst ? calls.removeLast() : calls.removeFirst());
    }
  }

  /** Forgets the calls that have ended meanwhile. */
  void dropEnded() {
    inDoubt.removeIf(Operation::isObsolete);
    newestFirst |= calls.removeIf(Operation::isObsolete);
  }
}
