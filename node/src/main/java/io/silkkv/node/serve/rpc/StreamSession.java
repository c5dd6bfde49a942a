package io.silkkv.node.serve.rpc;

import com.google.common.collect.Lists;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.net.admission.Admission;
import io.silkkv.node.net.admission.Admission.Decision;
import io.silkkv.node.net.admission.Admission.Load;
import io.silkkv.node.net.admission.Priority;
import io.silkkv.node.net.transport.InboundCall;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.Outbox;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.call.RequestPathOptions;
import io.silkkv.node.serve.rpc.call.StreamCalls;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.raftsm.queue.Cancellable;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Plural;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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
 * replies are gone. That also holds while its connection has used up its share of memory.
 */
final class StreamSession
    implements StreamObserver<StreamRequest>, Outbox.Transport<ReplyMemory.Reserved> {
  private static final Logger LOG = LoggerFactory.getLogger(StreamSession.class);

  /** The most early refusals in one message. They stay well within {@link Limits#PACKED_BYTES}. */
  private static final int REFUSALS_PER_MESSAGE = 4096;

  /** Between two errors with all shards, which may take a MiB. Clients load maps no more often. */
  private static final long ALL_SHARDS_NANOS = 100_000_000L;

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

  /** A call that was shed as it was read, and the node that should get it; empty if this one. */
  private record Refusal(long callId, String leader) {}

  /** Those that have not been sent yet, up to a message full. Confined to the loop. */
  private final List<Refusal> refusals = new ArrayList<>();

  /** Set while no message is asked for because of {@link #outboundBytes}. */
  private final AtomicBoolean paused = new AtomicBoolean();

  /** When {@link Call#keepAlive} last had an effect. Confined to the thread that ends deadlines. */
  private long keptAliveNanos;

  /** Whether replies or other news have been sent since then. */
  private volatile boolean heard;

  /** The client will send nothing more. */
  private volatile boolean halfClosed;

  private final AtomicLong sentAllShardsNanos;

  /** Once it is cancelled, nothing more may be sent, and nobody waits for the calls. */
  private final Cancellable stream = new Cancellable(null);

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
    this.keptAliveNanos = clock.nanoTime().getAsLong() - PendingCall.KEEPALIVE_NANOS;
    this.sentAllShardsNanos = new AtomicLong(clock.nanoTime().getAsLong() - ALL_SHARDS_NANOS);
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
      Load load = counters.overload().load(inbound.hasBacklog(), Load.NONE);
      for (int i = 0; i < message.getCallsCount() && !inbound.isEvicted(); i++) {
        StreamCall call = message.getCalls(i);
        if (isReadTooLate(call, load)) {
          refuseEarly(call);
        } else {
          ErrorDetail why = refusal == null ? guard.refusal(call) : refusal;
          accept(new Call(guard.bind(call), now), why);
        }
      }
    } finally {
      outbox.letGo(held);
    }
    readOnUnlessFull();
  }

  /** A client that does not read takes the usual path, which bounds the memory of its replies. */
  private boolean isReadTooLate(StreamCall call, Load load) {
    if (load == Load.NONE) {
      return false;
    }
    RequestHeader header = StreamCalls.header(call);
    long timeout = clock.deadlineAfter(0, header.getTimeoutMillis());
    Decision decision =
        Admission.decide(Priority.of(call, header), load, timeout, inbound.socketNanos(), 0);
    return decision == Decision.SHED_WAITING && out.isReady();
  }

  /**
   * Sheds a call without a {@link PendingCall}, in one message with the others of this iteration of
   * the loop. On the usual path, the refusals of a flood would take half of the node's capacity. A
   * follower names the leader, because a request for the map would wait here as long as the call
   * did.
   */
  private void refuseEarly(StreamCall call) {
    if (refusals.isEmpty()) {
      memory.loop().execute(this::sendRefusals);
    }
    RequestHeader header = StreamCalls.header(call);
    String leader =
        header.getRead() == ReadMode.READ_LEADER ? path.otherLeader(header.getShardId()) : null;
    counters.countReadTooLate(call, header, inbound.socketNanos());
    unsent.incrementAndGet();
    refusals.add(new Refusal(call.getCallId(), leader == null ? "" : leader));
    if (refusals.size() == REFUSALS_PER_MESSAGE) {
      sendRefusals();
    }
  }

  private void sendRefusals() {
    if (refusals.isEmpty()) {
      return;
    }
    ErrorDetail error = counters.shedReadTooLate(refusals.size());
    // Encodes the text once for all replies.
    StreamReply.Builder reply =
        StreamReply.newBuilder()
            .setError(error.toBuilder().setMessageBytes(error.getMessageBytes()));
    List<StreamReply> replies = new ArrayList<>(refusals.size());
    for (Refusal each : refusals) {
      replies.add(reply.setCallId(each.callId()).setLeaderNodeId(each.leader()).build());
    }
    refusals.clear();
    write(replies);
  }

  /** Sends a message without replies; with a time of 0 it is a keepalive. On the loop. */
  private void sendReceiving(int millis) {
    try {
      if (!stream.isCancelled() && out.isReady()) {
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
    } else if (calls > callsPerStream
        && !(call.priority().isUrgent() && calls <= 2L * callsPerStream)) {
      call.fail(
          CallErrors.overloaded(
              "this stream has "
                  + Plural.of(callsPerStream, "call")
                  + " in flight, its limit; wait for some"));
    } else {
      path.handle(call);
    }
  }

  private void readOnUnlessFull() {
    if (mayRead(outboundBytes)) {
      out.request(1);
      return;
    }
    paused.set(true);
    // What was queued may have left before the flag was set.
    resumeWhenDrained();
  }

  /** With nothing queued it may always read: no send would come that resumes the stream. */
  private boolean mayRead(long queuedLimit) {
    long queued = outbox.queuedBytes();
    return queued == 0 || (queued < queuedLimit && !memory.account().isFull());
  }

  private void resumeWhenDrained() {
    if (paused.get() && mayRead(outboundBytes / 2) && paused.compareAndSet(true, false)) {
      out.request(1);
    }
  }

  @Override
  public boolean ready() {
    return stream.isCancelled() || out.isReady();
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
      if (stream.isCancelled()) {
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
      stream.cancel();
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
        if (!stream.isCancelled()) {
          stream.cancel();
          out.onCompleted();
        }
      }
    }
  }

  private void end() {
    stream.cancel();
    guard.views().releaseAllOf(this);
    // Replies that come later find nobody; the sender drops them.
    outbox.wake();
  }

  /**
   * Only all shards together are sure to fit a client's map. One refusal mends it for all calls.
   */
  private ErrorDetail withAllShards(ErrorDetail refusal) {
    long now = clock.nanoTime().getAsLong();
    long last = sentAllShardsNanos.get();
    return now - last >= ALL_SHARDS_NANOS && sentAllShardsNanos.compareAndSet(last, now)
        ? KvErrors.withCurrentShards(
            refusal.toBuilder().clearCurrentShards().build(), path.map().shards())
        : refusal;
  }

  /** One call of this stream. */
  private final class Call extends PendingCall {
    Call(StreamCall message, long now) {
      super(
          message,
          memory.account(),
          stream,
          now,
          clock.deadlineAfter(now, StreamCalls.header(message).getTimeoutMillis()),
          inbound.socketNanos());
    }

    @Override
    protected void keepAlive(long nowNanos) {
      if (nowNanos - keptAliveNanos < KEEPALIVE_NANOS || !inbound.takesKeepalives()) {
        return;
      }
      keptAliveNanos = nowNanos;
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

    /** Views that another node asked for stay: their scans do not end with its connection. */
    @Override
    public @Nullable Object owner() {
      return header().getHops() == 0 ? StreamSession.this : null;
    }

    @Override
    protected void deliver(StreamReply.Builder reply) {
      inFlight.decrementAndGet();
      if (reply.hasError() && guard.followedAPlaceholder(header(), reply.getError())) {
        reply.setError(withAllShards(reply.getError()));
      }
      if (outbox.queuedBytes() >= outboundBytes && !isWrite()) {
        reply.setError(
            CallErrors.overloaded(
                "the client has not taken "
                    + outboundBytes
                    + " bytes of replies, the limit of a stream; read them first"));
      }
      outbox.add(memory.reserve(this, reply.setCallId(call().getCallId())));
    }
  }
}
