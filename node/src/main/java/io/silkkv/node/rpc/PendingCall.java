package io.silkkv.node.rpc;

import io.silkkv.node.admission.Account;
import io.silkkv.node.admission.Admission;
import io.silkkv.node.admission.Admission.Decision;
import io.silkkv.node.admission.Admission.Load;
import io.silkkv.node.admission.MemoryPool;
import io.silkkv.node.admission.Priority;
import io.silkkv.node.admission.Shed;
import io.silkkv.node.latency.Timeline;
import io.silkkv.raftsm.Backlog.Forecast;
import io.silkkv.raftsm.Caller;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * One call between its arrival and its answer. Unary calls, calls inside a stream, the parts of a
 * batch get and the pages of a scan all have this shape, so that there is one path for them. The
 * first answer wins; later ones (a result after the deadline passed) are dropped. Thread-safe.
 */
abstract class PendingCall implements Caller {
  /** The time between keepalives: a quarter of that after which a client gives up a silent node. */
  static final long KEEPALIVE_NANOS = 500_000_000L;

  private static final AtomicIntegerFieldUpdater<PendingCall> ANSWERED =
      AtomicIntegerFieldUpdater.newUpdater(PendingCall.class, "answered");

  private static final AtomicIntegerFieldUpdater<PendingCall> HOLDERS =
      AtomicIntegerFieldUpdater.newUpdater(PendingCall.class, "holders");

  private static final AtomicReferenceFieldUpdater<PendingCall, Logging> LOGGING =
      AtomicReferenceFieldUpdater.newUpdater(PendingCall.class, Logging.class, "logging");

  /** The log and the deadline compete for a write that is {@code QUEUED}. */
  private enum Logging {
    /** Not queued: either not proposed yet, or already in the log. */
    OPEN,
    QUEUED,
    /** It will never be in an entry. */
    WITHDRAWN
  }

  /** A node's own calls are few and small, and must not fail because of clients. */
  private static final Account OWN = new Account(new MemoryPool("own", Long.MAX_VALUE), () -> {});

  private final StreamCall call;
  private final Priority priority;
  private final Account account;

  /** For the request and the values read for it, until the last holder lets go. */
  private final Account.Reservation memory;

  /** The call that this one is a part of, and whose reservation it shares. */
  private final @Nullable PendingCall whole;

  private final long deadlineNanos;

  /** An upper bound of its wait before its arrival. */
  private final long socketNanos;

  /** Leaves {@code QUEUED} only through {@link #LOGGING}. */
  private volatile Logging logging = Logging.OPEN;

  /** Why it was shed, if it was; set before it is answered. */
  private volatile @Nullable Shed shed;

  /** Written by the one thread that works on the call. */
  private volatile long arrivalNanos;

  /** Written by the one thread that works on the call. */
  private volatile boolean givesWay;

  /** 0 until answered. Written only through {@link #ANSWERED}. */
  @SuppressWarnings("UnusedVariable")
  private volatile int answered;

  private volatile CallKind kind;

  /** Who counts this call while it waits; set before the call is shared with other threads. */
  private volatile @Nullable InFlight waitingIn;

  /** Its number among the calls that have waited there; set with {@link #waitingIn}. */
  private long admission;

  /** How many still have the call: its caller, and the log or a queue. */
  private volatile int holders = 1;

  /** Written by the one thread that reads for the call. */
  private volatile long valueBytes;

  /** Written by the one thread that works on the call. */
  private volatile int retries;

  /** When it last started over. Written by the one thread that works on the call. */
  private long routedNanos;

  /** Undone when the call is answered, by whoever answers it. */
  private volatile @Nullable Runnable onAnswered;

  /** Null until the call waits for something. Written by the one thread that works on it. */
  private volatile @Nullable Timeline timeline;

  /** The collector's pauses up to the arrival; set before the call is shared with other threads. */
  private long pausedBefore = Long.MAX_VALUE;

  /** A call that this node makes for itself. */
  PendingCall(StreamCall call, long arrivalNanos, long deadlineNanos) {
    this(call, OWN, arrivalNanos, deadlineNanos, 0);
  }

  /**
   * @param account of the connection that pays for it
   * @param arrivalNanos when it reached this node, on the node's nanosecond clock
   * @param deadlineNanos when the caller stops waiting, if it has sent the call just then
   * @param socketNanos how much earlier it may have sent it
   */
  PendingCall(
      StreamCall call, Account account, long arrivalNanos, long deadlineNanos, long socketNanos) {
    this(call, account, null, arrivalNanos, deadlineNanos, socketNanos);
  }

  /**
   * A part of a call, which takes over a {@link #hold} of it. With reservations of their own, the
   * parts would crowd each other out like the calls of a greedy connection.
   */
  PendingCall(StreamCall part, PendingCall whole) {
    this(part, whole.account, whole, whole.arrivalNanos, whole.deadlineNanos, whole.socketNanos);
  }

  private PendingCall(
      StreamCall call,
      Account account,
      @Nullable PendingCall whole,
      long arrivalNanos,
      long deadlineNanos,
      long socketNanos) {
    this.call = call;
    this.priority = Priority.of(call, header(call));
    this.socketNanos = socketNanos;
    this.account = account;
    this.whole = whole;
    this.memory = whole == null ? account.open() : whole.memory;
    this.arrivalNanos = arrivalNanos;
    this.deadlineNanos = deadlineNanos;
    this.kind = CallKind.first(call);
  }

  /** Hands the answer to the caller. Called once, from any thread; must be fast and not throw. */
  abstract void deliver(StreamReply.Builder reply);

  final StreamCall call() {
    return call;
  }

  final Account account() {
    return account;
  }

  /** Reserves for the request, which is about to wait; false when there is no room. */
  final boolean reserveRequest() {
    // The keys of a part are the same objects as those of the whole.
    return memory.tryAdd(
        whole == null
            ? Footprint.of(call)
            : Footprint.CALL_BYTES + 3L * call.getPart().getStep().size());
  }

  /**
   * Reserves for what is read for the call.
   *
   * @throws CallRefusedException when there is no room
   */
  final void reserveValues(long bytes) {
    long before = valueBytes;
    valueBytes = before + bytes;
    if (!memory.tryAdd(bytes)) {
      throw new CallRefusedException(account.pool().overloaded());
    }
  }

  /** What {@link #reserveValues} was asked for. */
  final long valueBytes() {
    return valueBytes;
  }

  /** The call is routed again: what was read for it is dropped. */
  final void startOver(long nowNanos) {
    routedNanos = nowNanos;
    int before = retries;
    retries = before + 1;
    memory.remove(valueBytes);
    valueBytes = 0;
    kind = CallKind.first(call);
  }

  /** How often it has started over. */
  final int retries() {
    return retries;
  }

  /** When its present way through this node began. */
  final long routedNanos() {
    return retries == 0 ? arrivalNanos : routedNanos;
  }

  /** Whether it is made for another call, here or at the coordinator of a transaction. */
  final boolean isPart() {
    return whole != null || call.hasPart();
  }

  /** Whether this node makes it for itself. */
  final boolean isOwn() {
    return account.equals(OWN);
  }

  final long arrivalNanos() {
    return arrivalNanos;
  }

  /** Its turn has come. The wait for that was asked for, so it is no part of its latency. */
  final void arrivesAgain(long nowNanos) {
    arrivalNanos = nowNanos;
    givesWay = true;
  }

  /** Whether it is background, and there was foreground when it came. */
  final boolean givesWay() {
    return givesWay;
  }

  final Timeline timeline() {
    Timeline known = timeline;
    if (known == null) {
      known = new Timeline(arrivalNanos);
      timeline = known;
    }
    return known;
  }

  final boolean hasTimeline() {
    return timeline != null;
  }

  /** This call has waited for what its part did. */
  final void endsWith(PendingCall part) {
    timeline = part.timeline;
  }

  final long pausedBefore() {
    return pausedBefore;
  }

  final void pausedBefore(long nanos) {
    pausedBefore = nanos;
  }

  /** The connection that ends what it leaves behind here; null when none does. */
  @Nullable Object owner() {
    return null;
  }

  final CallKind kind() {
    return kind;
  }

  /** It is not what it was taken for. */
  final void became(CallKind found) {
    kind = found;
  }

  @Override
  public final Object sender() {
    // In a line of their own, they do not wait behind the flood of their connection.
    return priority.isUrgent() ? account.urgentLine() : account;
  }

  @Override
  public final boolean renews() {
    return priority == Priority.RENEWAL;
  }

  @Override
  public final long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public final boolean hasTime(long nowNanos, @Nullable Forecast queue) {
    return admission(Load.NONE, nowNanos, queue) == Decision.SERVE;
  }

  /** Asks {@link Admission#decide} about this call. */
  final Decision admission(Load load, long nowNanos, @Nullable Forecast queue) {
    long arrival = arrivalNanos;
    return Admission.decide(
        priority, load, deadlineNanos - arrival, socketNanos, nowNanos - arrival, queue);
  }

  final long socketNanos() {
    return socketNanos;
  }

  /** Whether newer calls waited behind it in the socket. A stream judges that as it reads. */
  boolean hadBacklog() {
    return false;
  }

  final Priority priority() {
    return priority;
  }

  /** Whether its caller has closed the stream or call that the answer would take. */
  boolean isAbandoned() {
    return whole != null && whole.isAbandoned();
  }

  /**
   * It has waited for {@link #KEEPALIVE_NANOS} or longer. A client that heard nothing would
   * reconnect and send all its calls again, which keeps a busy node busy. Called often, by one
   * thread.
   */
  void keepAlive(long nowNanos) {}

  /** Its command is about to wait for a log entry. For the one thread that works on the call. */
  final void awaitsEntry() {
    LOGGING.compareAndSet(this, Logging.OPEN, Logging.QUEUED);
  }

  @Override
  public final boolean claim() {
    if (logging == Logging.QUEUED && (isAnswered() || isAbandoned())) {
      return !withdraw();
    }
    LOGGING.compareAndSet(this, Logging.QUEUED, Logging.OPEN);
    return logging != Logging.WITHDRAWN;
  }

  /** Keeps a command that waits for an entry out of the log; false if that is not certain. */
  final boolean withdraw() {
    LOGGING.compareAndSet(this, Logging.QUEUED, Logging.WITHDRAWN);
    return logging == Logging.WITHDRAWN;
  }

  /** Fails the call for lack of time. */
  final void shed(Shed reason, ErrorDetail error) {
    for (PendingCall each = this; each != null; each = each.whole) {
      each.shed = reason;
    }
    fail(error);
  }

  /** Sheds a call that has changed nothing, if nobody waits for it any more. */
  final boolean shedIfOver(long nowNanos) {
    if (deadlineNanos - nowNanos <= 0) {
      shed(Shed.EXPIRED, Failures.deadlineAlreadyPassed());
    } else if (isAbandoned() && !finishes()) {
      shed(Shed.CLOSED, Failures.abandoned());
    } else {
      return false;
    }
    return true;
  }

  final @Nullable Shed shedFor() {
    return shed;
  }

  final RequestHeader header() {
    return header(call);
  }

  static RequestHeader header(StreamCall call) {
    return switch (call.getCallCase()) {
      case GET -> call.getGet().getHeader();
      case BATCH_GET -> call.getBatchGet().getHeader();
      case WRITE -> call.getWrite().getHeader();
      case SCAN -> call.getScan().getHeader();
      case RELEASE_VIEW -> call.getReleaseView().getHeader();
      case READ_INDEX -> call.getReadIndex().getHeader();
      case COMMIT -> call.getCommit().getHeader();
      case SNAPSHOT_GET -> call.getSnapshotGet().getHeader();
      case PART -> call.getPart().getHeader();
      case CALL_NOT_SET -> RequestHeader.getDefaultInstance();
    };
  }

  /** The same call with another header. */
  static StreamCall.Builder withHeader(StreamCall call, RequestHeader header) {
    StreamCall.Builder message = call.toBuilder();
    switch (call.getCallCase()) {
      case GET -> message.setGet(call.getGet().toBuilder().setHeader(header));
      case BATCH_GET -> message.setBatchGet(call.getBatchGet().toBuilder().setHeader(header));
      case WRITE -> message.setWrite(call.getWrite().toBuilder().setHeader(header));
      case SCAN -> message.setScan(call.getScan().toBuilder().setHeader(header));
      case RELEASE_VIEW ->
          message.setReleaseView(call.getReleaseView().toBuilder().setHeader(header));
      case READ_INDEX -> message.setReadIndex(call.getReadIndex().toBuilder().setHeader(header));
      case COMMIT -> message.setCommit(call.getCommit().toBuilder().setHeader(header));
      case SNAPSHOT_GET ->
          message.setSnapshotGet(call.getSnapshotGet().toBuilder().setHeader(header));
      case PART -> message.setPart(call.getPart().toBuilder().setHeader(header));
      case CALL_NOT_SET -> {}
    }
    return message;
  }

  final boolean isWrite() {
    return isWrite(call);
  }

  static boolean isWrite(StreamCall call) {
    return call.hasWrite() || call.hasCommit() || call.hasPart();
  }

  /** Whether it brings a transaction to its end. Calls that wait for that must not crowd it out. */
  final boolean finishes() {
    return Priority.finishesTransaction(call);
  }

  /** The session, conditions and mutations of a call that {@link #isWrite}. */
  final WriteRequest write() {
    return write(call);
  }

  static WriteRequest write(StreamCall call) {
    if (call.hasPart()) {
      return call.getPart().getWrite();
    }
    return call.hasCommit() ? call.getCommit() : call.getWrite();
  }

  /** What to say about a failure whose outcome is not known: only a write can have changed data. */
  final Applied unknownOutcome() {
    return isWrite() ? Applied.MAYBE : Applied.NEVER;
  }

  final boolean isAnswered() {
    return answered != 0;
  }

  /** Answers the call if nobody has yet. */
  final void answer(StreamReply.Builder reply) {
    if (!ANSWERED.compareAndSet(this, 0, 1)) {
      return;
    }
    InFlight counter = waitingIn;
    if (counter != null) {
      counter.answered(this);
    }
    if (valueBytes > 0 && !reply.hasError()) {
      // The reply is charged for them from here on.
      memory.remove(valueBytes);
    }
    letGo();
    Runnable cleanup = onAnswered;
    if (cleanup != null) {
      cleanup.run();
    }
    deliver(reply);
  }

  final void fail(ErrorDetail error) {
    answer(StreamReply.newBuilder().setError(error));
  }

  /** Whether the call was admitted to wait. */
  final boolean waits() {
    return waitingIn != null;
  }

  final void waitIn(InFlight counter, long number) {
    admission = number;
    waitingIn = counter;
  }

  final long admission() {
    return admission;
  }

  /**
   * Counts an admitted call until {@link #letGo}, also when its caller gives up: its bytes are
   * still there.
   *
   * @return false, and nothing is to be let go, when the call is answered already
   */
  final boolean hold() {
    int before = holders;
    while (before > 0 && !HOLDERS.compareAndSet(this, before, before + 1)) {
      before = holders;
    }
    return before > 0;
  }

  /** The opposite of {@link #hold}. */
  final void letGo() {
    InFlight counter = waitingIn;
    if (HOLDERS.decrementAndGet(this) == 0) {
      if (whole == null) {
        memory.close();
      } else {
        whole.letGo();
      }
      if (counter != null) {
        counter.forget(this);
      }
    }
  }

  /**
   * Runs {@code cleanup} when the call is answered, or now if it already is. May run twice. For the
   * one thread that works on the call.
   */
  final void onAnswered(Runnable cleanup) {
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
