package io.silkkv.node.serve.rpc.call;

import io.silkkv.node.net.admission.Account;
import io.silkkv.node.net.admission.Priority;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.raftsm.queue.Cancellable;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call between its arrival and its answer. Unary calls, calls inside a stream, the parts of a
 * batch get and the pages of a scan all have this shape, so that there is one path for them. The
 * first answer wins; later ones (a result after the deadline passed) are dropped. Thread-safe.
 *
 * <p>Its memory, its times and its claim by the log are superclasses, so that a call is one object.
 */
public abstract class PendingCall extends ReservedCall {
  /** The time between keepalives: a quarter of that after which a client gives up a silent node. */
  public static final long KEEPALIVE_NANOS = 500_000_000L;

  /** Why it was shed, if it was; set before it is answered. */
  private volatile @Nullable Shed shed;

  /** The call that this one is a part of. */
  private final @Nullable PendingCall parent;

  /** Written by the one thread that works on the call. */
  private volatile CallKind kind;

  /** Undone when the call is answered, by whoever answers it. */
  private volatile @Nullable Runnable onAnswered;

  /** A call that this node makes for itself. */
  protected PendingCall(StreamCall call, long arrivalNanos, long deadlineNanos) {
    this(call, OWN, arrivalNanos, deadlineNanos, 0);
  }

  /**
   * @param account of the connection that pays for it
   * @param arrivalNanos when it reached this node, on the node's nanosecond clock
   * @param deadlineNanos when the caller stops waiting, if it has sent the call just then
   * @param socketNanos how much earlier it may have sent it
   */
  protected PendingCall(
      StreamCall call, Account account, long arrivalNanos, long deadlineNanos, long socketNanos) {
    this(call, account, null, arrivalNanos, deadlineNanos, socketNanos);
  }

  /** A call inside a stream, with which it is cancelled. */
  protected PendingCall(
      StreamCall call,
      Account account,
      @Nullable Cancellable stream,
      long arrivalNanos,
      long deadlineNanos,
      long socketNanos) {
    super(call, account, null, stream, arrivalNanos, deadlineNanos, socketNanos);
    this.parent = null;
    this.kind = CallKind.first(call);
  }

  /**
   * A part of a call, which takes over a {@link #hold} of it. With reservations of their own, the
   * parts would crowd each other out like the calls of a greedy connection.
   */
  protected PendingCall(StreamCall part, PendingCall parent) {
    super(
        part,
        parent.account(),
        parent,
        null,
        parent.arrivalNanos(),
        parent.deadlineNanos(),
        parent.socketNanos());
    this.parent = parent;
    this.kind = CallKind.first(part);
  }

  /** A call that this node makes for itself, whose answer goes to a consumer. */
  public static PendingCall own(
      StreamCall call, long nowNanos, long deadlineNanos, Consumer<StreamReply.Builder> answered) {
    return new PendingCall(call, nowNanos, deadlineNanos) {
      @Override
      protected void deliver(StreamReply.Builder reply) {
        answered.accept(reply);
      }
    };
  }

  /** Hands the answer to the caller. Called once, from any thread; must be fast and not throw. */
  protected abstract void deliver(StreamReply.Builder reply);

  /** The call is routed again: what was read for it is dropped. */
  public final void startOver(long nowNanos) {
    countRetry(nowNanos);
    dropValues();
    kind = CallKind.first(call());
  }

  /** Whether it is made for another call, here or at the coordinator of a transaction. */
  final boolean isPart() {
    return parent != null || call().hasPart();
  }

  /** The stream whose end releases the views that this call pins; null if there is none. */
  public @Nullable Object owner() {
    return null;
  }

  public final CallKind kind() {
    return kind;
  }

  /** Corrects the kind under which it is counted. */
  public final void became(CallKind found) {
    kind = found;
  }

  /** Whether newer calls waited behind it in the socket. A stream judges that as it reads. */
  public boolean hadBacklog() {
    return false;
  }

  /** Whether its caller has closed the stream or call that the answer would take. */
  protected boolean isAbandoned() {
    return isCancelled() || (parent != null && parent.isAbandoned());
  }

  /**
   * It has waited for {@link #KEEPALIVE_NANOS} or longer. A client that heard nothing would
   * reconnect and send all its calls again, which keeps a busy node busy. Called often, by one
   * thread.
   */
  protected void keepAlive(long nowNanos) {}

  /** Fails the call for lack of time. */
  public final void shed(Shed reason, ErrorDetail error) {
    for (PendingCall each = this; each != null; each = each.parent) {
      each.shed = reason;
    }
    fail(error);
  }

  /** Sheds a call that has changed nothing, if nobody waits for it any more. */
  public final boolean shedIfOver(long nowNanos) {
    if (deadlineNanos() - nowNanos <= 0) {
      shed(Shed.EXPIRED, CallErrors.deadlineAlreadyPassed());
    } else if (isAbandoned() && !finishes()) {
      shed(Shed.CLOSED, CallErrors.abandoned());
    } else {
      return false;
    }
    return true;
  }

  public final @Nullable Shed shedFor() {
    return shed;
  }

  public final RequestHeader header() {
    return StreamCalls.header(call());
  }

  public final boolean isWrite() {
    return StreamCalls.isWrite(call());
  }

  /** Whether it brings a transaction to its end. Calls that wait for that must not crowd it out. */
  public final boolean finishes() {
    return Priority.finishesTransaction(call());
  }

  /** The session, conditions and mutations of a call that {@link #isWrite}. */
  public final WriteRequest write() {
    return StreamCalls.write(call());
  }

  /** What to say about a failure whose outcome is not known: only a write can have changed data. */
  public final Applied unknownOutcome() {
    return isWrite() ? Applied.MAYBE : Applied.NEVER;
  }

  /** Answers the call if nobody has yet. */
  public final void answer(StreamReply.Builder reply) {
    if (!markAnswered()) {
      return;
    }
    release(reply);
    Runnable cleanup = onAnswered;
    if (cleanup != null) {
      cleanup.run();
    }
    deliver(reply);
  }

  public final void fail(ErrorDetail error) {
    answer(StreamReply.newBuilder().setError(error));
  }

  /**
   * Runs {@code cleanup} when the call is answered, or now if it already is. May run twice. For the
   * one thread that works on the call.
   */
  public final void onAnswered(Runnable cleanup) {
    Runnable earlier = onAnswered;
    onAnswered =
        earlier == null
            ? cleanup
            : () -> {
              earlier.run();
              cleanup.run();
            };
    if (isAnswered()) {
      cleanup.run();
    }
  }
}
