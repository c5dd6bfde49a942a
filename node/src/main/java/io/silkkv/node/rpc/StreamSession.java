package io.silkkv.node.rpc;

import com.google.common.collect.Lists;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.admission.Overload;
import io.silkkv.node.transport.InboundCall;
import io.silkkv.node.transport.StaleCalls;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's stream. Messages are handled on the event loop that read them; all replies that are
 * ready by the end of a message, and all that come later from one log entry, leave as one message;
 * large replies leave alone.
 *
 * <p>Two bounds hold a client back. Calls in flight beyond {@code callsPerStream} are answered
 * OVERLOADED. When replies pile up because the client does not take them, the results of further
 * reads are dropped and answered OVERLOADED, and no further message of it is read until half of the
 * replies are gone. The same holds while its connection has used up its share of memory.
 */
final class StreamSession
    implements StreamObserver<StreamRequest>,
        Outbox.Transport<ReplyMemory.Reserved>,
        StaleCalls.Session {
  private static final Logger LOG = LoggerFactory.getLogger(StreamSession.class);

  /** Well within {@link Limits#PACKED_BYTES}. */
  private static final int REFUSALS_PER_MESSAGE = 4096;

  private final RequestPath path;
  private final CallClock clock;
  private final CallGuard guard;
  private final ServerCallStreamObserver<StreamResponse> out;
  private final Outbox<ReplyMemory.Reserved> outbox;
  private final ReplyMemory memory;
  private final CallCounters counters;
  private final InboundCall inbound;
  private final int callsPerStream;
  private final long outboundBytes;

  /** Calls without an answer. */
  private final AtomicInteger inFlight = new AtomicInteger();

  /** Calls whose answer has not been given to gRPC. */
  private final AtomicInteger unsent = new AtomicInteger();

  /** The calls that were refused undecoded in this turn of the loop. Confined to the loop. */
  private final List<StaleCalls.Call> stale = new ArrayList<>();

  /** Set while no message is asked for because of {@link #outboundBytes}. */
  private final AtomicBoolean paused = new AtomicBoolean();

  /** When {@link Call#showLife} last had an effect. Confined to the thread that ends deadlines. */
  private long shownNanos;

  /** Whether replies or other news have been sent since then. */
  private volatile boolean heard;

  /** The client will send nothing more. */
  private volatile boolean halfClosed;

  /** Nothing more may be sent. */
  private volatile boolean ended;

  /** To be called in the gRPC context of the call. */
  StreamSession(
      RequestPath path,
      CallClock clock,
      CallGuard guard,
      RequestPathOptions options,
      ServerCallStreamObserver<StreamResponse> out,
      ReplyMemory memory,
      CallCounters counters) {
    this.path = path;
    this.clock = clock;
    this.guard = guard;
    this.out = out;
    this.memory = memory;
    this.counters = counters;
    this.inbound = InboundCall.current();
    this.shownNanos = clock.nanoTime().getAsLong() - PendingCall.QUIET_NANOS;
    this.callsPerStream = options.callsPerStream();
    this.outboundBytes = options.outboundBytesPerStream();
    this.outbox =
        new Outbox<>(
            memory.loop(),
            this,
            reserved -> reserved.reply().getSerializedSize(),
            Limits.PACKED_BYTES,
            options.requests().separation() ? Limits.ALONE_BYTES : Integer.MAX_VALUE);
  }

  /** Begins to read the client's messages; to be called while the call is being set up. */
  StreamSession start() {
    out.disableAutoRequest();
    out.setOnReadyHandler(outbox::wake);
    out.setOnCancelHandler(this::end);
    inbound.tellReceiving(clock.nanoTime(), this::sendReceiving);
    inbound.refuseStale(this);
    out.request(1);
    return this;
  }

  @Override
  public void onNext(StreamRequest message) {
    ErrorDetail refusal = inbound.refusal();
    if (refusal != null && message.getCallsCount() == 0) {
      abort(refusal);
      return;
    }
    boolean held = outbox.hold();
    try {
      long now = clock.nanoTime().getAsLong();
      for (int i = 0; i < message.getCallsCount() && !inbound.isEvicted(); i++) {
        StreamCall call = message.getCalls(i);
        ErrorDetail why = refusal == null ? guard.refusal(call) : refusal;
        accept(new Call(guard.bind(call), now), why);
      }
    } finally {
      outbox.letGo(held);
    }
    readOnUnlessFull();
  }

  /** Only the usual way limits the replies to a client that does not read them. */
  @Override
  public boolean isStale(StaleCalls.Call call, long waitedNanos, boolean backlog) {
    long timeout = clock.deadlineAfter(0, call.timeoutMillis());
    boolean tooLateToForward =
        Overload.isStaleAtFollower(timeout, waitedNanos)
            && call.needsLeader()
            && path.follows(call.shardId());
    return (tooLateToForward || counters.overload().isStale(timeout, waitedNanos, backlog))
        && out.isReady();
  }

  @Override
  public void refuse(List<StaleCalls.Call> calls) {
    if (stale.isEmpty()) {
      memory.loop().execute(this::answerStale);
    }
    unsent.addAndGet(calls.size());
    stale.addAll(calls);
  }

  /** Names the leader, because a request for the map would wait here as long as the calls did. */
  private void answerStale() {
    StreamReply.Builder reply =
        StreamReply.newBuilder().setError(counters.countStale(stale.size()));
    List<StreamReply> replies = new ArrayList<>(stale.size());
    for (StaleCalls.Call call : stale) {
      String leader = call.needsLeader() ? path.otherLeader(call.shardId()) : null;
      replies.add(reply.setCallId(call.id()).setLeaderNodeId(leader == null ? "" : leader).build());
    }
    stale.clear();
    Lists.partition(replies, REFUSALS_PER_MESSAGE).forEach(this::write);
  }

  /** On the loop, which also sends. A client that does not read needs no news. */
  private void sendReceiving(int millis) {
    try {
      if (!ended && out.isReady()) {
        out.onNext(StreamResponse.newBuilder().setReceivingMillis(millis).build());
        if (millis > 0) {
          heard = true;
        }
      }
    } catch (RuntimeException e) {
      LOG.debug("a stream ended while a request came in", e);
    }
  }

  /** Ends the stream; earlier calls lose their answers. On the loop, which also sends. */
  private void abort(ErrorDetail why) {
    end();
    out.onError(KvErrors.toStatus(why.toBuilder().setApplied(Applied.MAYBE).build()));
  }

  private void accept(Call call, @Nullable ErrorDetail refusal) {
    unsent.incrementAndGet();
    int calls = inFlight.incrementAndGet();
    if (refusal != null) {
      call.fail(refusal);
    } else if (calls > callsPerStream && !(call.isUrgent() && calls <= 2L * callsPerStream)) {
      call.fail(
          Failures.overloaded(
              "this stream has " + callsPerStream + " calls in flight, its limit; wait for some"));
    } else {
      path.handle(call);
    }
  }

  private void readOnUnlessFull() {
    if (hasRoom(outboundBytes)) {
      out.request(1);
      return;
    }
    paused.set(true);
    // What was queued may have left before the flag was set.
    resumeWhenDrained();
  }

  /** With nothing queued there is room: no send would come that resumes the stream. */
  private boolean hasRoom(long queuedLimit) {
    long queued = outbox.queuedBytes();
    return queued == 0 || (queued < queuedLimit && !memory.account().isFull());
  }

  private void resumeWhenDrained() {
    if (paused.get() && hasRoom(outboundBytes / 2) && paused.compareAndSet(true, false)) {
      out.request(1);
    }
  }

  @Override
  public boolean ready() {
    return ended || out.isReady();
  }

  @Override
  public void send(List<ReplyMemory.Reserved> replies) {
    try {
      write(Lists.transform(replies, ReplyMemory.Reserved::reply));
    } finally {
      memory.sent(replies);
    }
  }

  private void write(List<StreamReply> replies) {
    try {
      if (ended) {
        return;
      }
      out.onNext(StreamResponse.newBuilder().addAllReplies(replies).build());
      heard = true;
      unsent.addAndGet(-replies.size());
      resumeWhenDrained();
      completeIfDone();
    } catch (RuntimeException e) {
      // The client went away between the check and the send; nobody waits for these replies.
      LOG.debug("a stream ended while replies were sent", e);
      ended = true;
    }
  }

  @Override
  public void onError(Throwable failure) {
    end();
  }

  @Override
  public void onCompleted() {
    halfClosed = true;
    guard.views().releaseAllOf(this);
    completeIfDone();
  }

  private void completeIfDone() {
    if (halfClosed && unsent.get() == 0) {
      synchronized (this) {
        if (!ended) {
          ended = true;
          out.onCompleted();
        }
      }
    }
  }

  private void end() {
    ended = true;
    guard.views().releaseAllOf(this);
    // Replies that come later find nobody; the sender drops them.
    outbox.wake();
  }

  /** One call of this stream. */
  private final class Call extends PendingCall {
    Call(StreamCall message, long now) {
      super(
          message,
          memory.account(),
          now,
          clock.deadlineAfter(now, PendingCall.header(message).getTimeoutMillis()),
          inbound.socketNanos());
    }

    @Override
    void showLife(long nowNanos) {
      if (nowNanos - shownNanos < QUIET_NANOS || !inbound.takesNews()) {
        return;
      }
      shownNanos = nowNanos;
      if (heard) {
        heard = false;
        return;
      }
      try {
        memory.loop().execute(() -> sendReceiving(0));
      } catch (RejectedExecutionException stopping) {
        LOG.debug("a call still waited after the node's connections had ended", stopping);
      }
    }

    @Override
    boolean isAbandoned() {
      return ended;
    }

    /** Views that another node asked for stay: their scans do not end with its connection. */
    @Override
    @Nullable Object owner() {
      return header().getHops() == 0 ? StreamSession.this : null;
    }

    @Override
    void deliver(StreamReply.Builder reply) {
      inFlight.decrementAndGet();
      if (outbox.queuedBytes() >= outboundBytes && !isWrite()) {
        reply.setError(
            Failures.overloaded(
                "the client has not taken "
                    + outboundBytes
                    + " bytes of replies, the limit of a stream; read them first"));
      }
      outbox.add(memory.reserve(this, reply.setCallId(call().getCallId())));
    }
  }
}
