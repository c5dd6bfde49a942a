package io.silkkv.client;

import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one I/O thread that have begun and not ended. Every call ends here, exactly once,
 * whether by a reply, an error, its deadline or the client's close. Confined to the I/O thread.
 */
final class ActiveCalls implements WriteOrder.Calls {
  /** The I/O thread that has these calls. */
  interface Owner {
    /** Sends a call that the client has made itself, or a part of another call. */
    void dispatch(Operation<?> operation);

    /** Has deadlines checked for as long as any call is active. */
    void keepTicking();

    /** See {@link WriteOrder#ended}. */
    void writeEnded(WriteOperation<?> write, FenceOperation.@Nullable Target doubt);
  }

  private final CallContext context;
  private final InFlightLimit limit;
  private final Owner owner;
  private final Set<Operation<?>> active = new LinkedHashSet<>();
  private boolean closed;

  ActiveCalls(CallContext context, InFlightLimit limit, Owner owner) {
    this.context = context;
    this.limit = limit;
    this.owner = owner;
  }

  /** Takes over a call. Once the client is closed, it fails the call and returns false. */
  boolean accept(Operation<?> operation) {
    active.add(operation);
    if (closed) {
      fail(operation, new KvException.Closed(false));
      return false;
    }
    owner.keepTicking();
    return true;
  }

  @Override
  public void begin(Operation<?> operation) {
    active.add(operation);
    owner.keepTicking();
    // Not from here: a caller may be in the middle of a list of failures.
    context.loop().execute(() -> owner.dispatch(operation));
  }

  /** Starts the parts that replace a call. Returns false if there are none. */
  boolean startParts(@Nullable List<? extends Operation<?>> parts) {
    if (parts == null) {
      return false;
    }
    parts.forEach(active::add);
    parts.forEach(owner::dispatch);
    return true;
  }

  boolean contains(Operation<?> operation) {
    return active.contains(operation);
  }

  /** A live view, in the order in which the calls began. */
  Set<Operation<?>> all() {
    return Collections.unmodifiableSet(active);
  }

  /** Gives up a call that another thread will send. Returns false if it has ended. */
  boolean handOver(Operation<?> operation) {
    return active.remove(operation);
  }

  /** Fails the calls that come from now on. */
  void refuseNew() {
    closed = true;
  }

  /** Fails all calls but those that close sessions. */
  void failAll() {
    for (Operation<?> operation : List.copyOf(active)) {
      if (!(operation instanceof CloseSessionOperation)) {
        fail(operation, new KvException.Closed(mayHaveEffect(operation)));
      }
    }
  }

  /** Fails a call with a node's error, unless smaller calls can replace it. */
  void refuse(Operation<?> operation, ErrorDetail failure) {
    if (failure.getReason() == Reason.BATCH_TOO_LARGE && startParts(operation.splitSmaller())) {
      return;
    }
    fail(
        operation,
        KvException.of(failure, operation.maybeApplied() || operation.isPartlyApplied()));
  }

  @Override
  public void expire(Operation<?> operation) {
    Attempt attempt = operation.attempt();
    if (attempt != null && attempt.isSent()) {
      context.streams().unserved(attempt, Reason.DEADLINE_EXCEEDED);
    }
    boolean maybeApplied = mayHaveEffect(operation);
    ErrorDetail replaced = context.loader().replaced();
    ErrorDetail last = replaced != null ? replaced : operation.lastFailure();
    KvException cause = last == null ? null : KvException.of(last, maybeApplied);
    String message =
        "the "
            + operation.what()
            + " did not end before its deadline"
            + switch (operation.attempts()) {
              case 0 -> "";
              case 1 -> ", after 1 attempt";
              default -> ", after " + operation.attempts() + " attempts";
            }
            + (cause == null ? "" : "; last failure: " + cause.reason() + ": " + cause.getMessage())
            + (maybeApplied ? "; it may have been applied" : "");
    fail(operation, new KvException.DeadlineExceeded(message, maybeApplied, cause));
  }

  private void fail(Operation<?> operation, KvException failure) {
    finish(operation, () -> operation.future().completeExceptionally(failure));
  }

  /** Releases the call's capacity and its session number, and then tells the caller. */
  @Override
  public void finish(Operation<?> operation, Runnable completion) {
    if (!active.remove(operation)) {
      return;
    }
    dropScout(operation);
    if (operation instanceof WriteOperation<?> write) {
      owner.writeEnded(write, mayStillApply(write) ? write.fence() : null);
    }
    Attempt attempt = operation.attempt();
    if (attempt != null) {
      attempt.stream().abandon(attempt);
      context.windows().abandoned(attempt);
      operation.endAttempt();
    }
    if (operation instanceof WriteOperation<?> write && write.ticket() != null) {
      context.sessions().finish(write.ticket());
    }
    if (operation.holdsPermit()) {
      limit.release(operation.weight());
    }
    completion.run();
    Operation<?> parent = operation.parent();
    Runnable parentCompletion = parent == null ? null : parent.partEnded();
    if (parent != null && parentCompletion != null) {
      finish(parent, parentCompletion);
    } else if (parent != null) {
      var _ = startParts(parent.furtherParts());
    }
  }

  /** Gives up a call's scout, if it has one. */
  void dropScout(Operation<?> operation) {
    Attempt scout = operation.scout();
    if (scout != null) {
      scout.stream().abandon(scout);
      operation.endScout(scout.isSent());
    }
  }

  private static boolean mayHaveEffect(Operation<?> operation) {
    return operation.isPartlyApplied() || mayStillApply(operation);
  }

  private static boolean mayStillApply(Operation<?> operation) {
    return operation.isWrite()
        && (operation.maybeApplied() || isSent(operation.attempt()) || isSent(operation.scout()));
  }

  private static boolean isSent(@Nullable Attempt attempt) {
    return attempt != null && attempt.isSent();
  }

  @Override
  public long now() {
    return context.now();
  }
}
