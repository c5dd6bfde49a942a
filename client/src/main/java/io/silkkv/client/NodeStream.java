package io.silkkv.client;

import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.silkkv.router.CallFailures;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.TrafficClass;
import io.silkkv.router.names.Addressee;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC stream of one traffic class to one node, opened when it is needed. Calls that queue up
 * while the network is busy, or while the I/O thread has other work, travel in one message; no
 * timer holds any back. Large calls travel alone and alternate with the messages of small ones, so
 * that a small call waits for one large call at most. They wait here and not at the node while it
 * has a window full of them to work on: it works on them one after the other, and those that it had
 * to keep meanwhile would take its processors and fill its heap, which holds up everybody's calls.
 * The queues are bounded by the client's limit of calls in flight.
 *
 * <p>Confined to the I/O thread.
 */
final class NodeStream {
  /** The most calls in a message. A node sends no reply until it has handled a whole message. */
  private static final int PACKED_CALLS = 128;

  private final String address;
  private final ManagedChannel channel;
  private final ClientLoop loop;
  private final LongSupplier nanoTime;
  private final RetryPolicy retryPolicy;
  private final TransferTime transfer;
  private final Outages outages;

  /** Of large calls that are under way at a time; a larger one goes alone. */
  private final int windowBytes;

  private final Replies replies;
  private final ArrayDeque<Attempt> pending = new ArrayDeque<>();
  private final ArrayDeque<Attempt> pendingLarge = new ArrayDeque<>();
  private final Map<Long, Attempt> inFlight = new HashMap<>();

  /** Bytes of the large calls in {@link #inFlight}. */
  private long largeBytes;

  private @Nullable Connection connection;
  private boolean flushScheduled;

  /** Whether the last message was one of small calls. */
  private boolean smallSent;

  /** Why the last stream could not open, if for its credentials. */
  private @Nullable ErrorDetail denial;

  /** Whether a call has come since the node was last heard, and when the first did. */
  private boolean asked;

  private long askedNanos;
  private String lastEnd = "";
  private int failures;
  private long retryAtNanos;

  /** Receives the outcome of attempts; called on the I/O thread. */
  interface Replies {
    void replied(Attempt attempt, StreamReply reply);

    void failed(Attempt attempt, ErrorDetail failure);
  }

  NodeStream(
      String address,
      ManagedChannel channel,
      ClientLoop loop,
      LongSupplier nanoTime,
      RetryPolicy retryPolicy,
      int windowBytes,
      Replies replies) {
    this.address = address;
    this.channel = channel;
    this.loop = loop;
    this.nanoTime = nanoTime;
    this.retryPolicy = retryPolicy;
    this.windowBytes = windowBytes;
    this.replies = replies;
    this.transfer = new TransferTime(nanoTime);
    this.outages = new Outages();
    this.retryAtNanos = nanoTime.getAsLong();
  }

  /** The successor of a stream, on the same channel. */
  NodeStream(NodeStream left) {
    this.address = left.address;
    this.channel = left.channel;
    this.loop = left.loop;
    this.nanoTime = left.nanoTime;
    this.retryPolicy = left.retryPolicy;
    this.windowBytes = left.windowBytes;
    this.replies = left.replies;
    this.transfer = left.transfer;
    this.outages = left.outages;
    this.retryAtNanos = nanoTime.getAsLong();
  }

  String address() {
    return address;
  }

  /** The channel, for calls outside the stream; reconnects at once when it was down. */
  ManagedChannel channel() {
    channel.resetConnectBackoff();
    return channel;
  }

  TransferTime transfer() {
    return transfer;
  }

  Outages outages() {
    return outages;
  }

  /** Whether a call has a chance here now: connected, or not known to be unreachable. */
  boolean isUsable() {
    return connection != null || nanoTime.getAsLong() - retryAtNanos >= 0;
  }

  /** Whether the last connection ended before the node had answered on it. */
  boolean failedToConnect() {
    return connection == null && failures > 0;
  }

  /** Whether the node has answered on the present connection. */
  boolean isEstablished() {
    return connection != null && connection.heard;
  }

  /** Whether it has left a call of before this moment without any sign of life. */
  boolean isSilentSince(long nanos) {
    return asked && askedNanos - nanos < 0;
  }

  /** Calls without an answer. */
  int outstanding() {
    return inFlight.size() + pending.size() + pendingLarge.size();
  }

  /** Whether anybody waits for an answer. */
  boolean isAwaited() {
    return !inFlight.isEmpty()
        || !pending.stream().allMatch(Attempt::isAbandoned)
        || !pendingLarge.stream().allMatch(Attempt::isAbandoned);
  }

  void send(Attempt attempt) {
    if (!isUsable()) {
      loop.execute(() -> replies.failed(attempt, unreachable()));
      return;
    }
    if (!asked) {
      asked = true;
      askedNanos = attempt.sinceNanos();
    }
    ArrayDeque<Attempt> queue = isLarge(attempt) ? pendingLarge : pending;
    if (attempt.operation().isUrgent()) {
      queue.addFirst(attempt);
    } else {
      queue.addLast(attempt);
    }
    flushSoon();
  }

  private static boolean isLarge(Attempt attempt) {
    return attempt.call().getSerializedSize() >= Limits.ALONE_BYTES;
  }

  private void flushSoon() {
    if (!flushScheduled) {
      // After the tasks that are already queued: their calls travel in the same message.
      flushScheduled = true;
      loop.execute(this::flush);
    }
  }

  /** Nobody waits for this attempt any more; a late reply is dropped. */
  void abandon(Attempt attempt) {
    attempt.markAbandoned();
    forget(attempt.call().getCallId());
  }

  /**
   * Takes an attempt from those under way, and frees its place in the window; null when it was not.
   */
  private @Nullable Attempt forget(long callId) {
    Attempt attempt = inFlight.remove(callId);
    if (attempt != null && isLarge(attempt)) {
      largeBytes -= attempt.call().getSerializedSize();
      flushSoon();
    }
    return attempt;
  }

  /** Whether something arrived after this moment. */
  boolean heardSince(long nanos) {
    return connection != null
        && ((connection.heard && connection.lastHeardNanos - nanos > 0)
            || transfer.movedSince(nanos));
  }

  /** Gives up a connection that does not answer; its calls fail and the next one reconnects. */
  void reset(String why) {
    Connection broken = connection;
    if (broken != null) {
      ended(broken, Status.UNAVAILABLE.withDescription(why), new Metadata());
      broken.call.cancel(why, null);
      channel.enterIdle();
      // The wait for an answer was backoff enough.
      retryAtNanos = nanoTime.getAsLong();
    }
  }

  /** Ends the stream without failing its calls. The channel stays. */
  void close() {
    pending.clear();
    pendingLarge.clear();
    if (connection != null) {
      connection.call.cancel("the client has no more calls", null);
      connection = null;
    }
  }

  void shutdown() {
    close();
    channel.shutdownNow();
  }

  private void flush() {
    flushScheduled = false;
    if (nothingToSend()) {
      return;
    }
    Connection open = connection != null ? connection : connect();
    while (open == connection && open.call.isReady() && !nothingToSend()) {
      StreamRequest message = pack();
      if (message.getCallsCount() > 0) {
        open.call.sendMessage(message);
      }
    }
  }

  private boolean nothingToSend() {
    return pending.isEmpty() && !largeMayGo();
  }

  private boolean largeMayGo() {
    Attempt next = pendingLarge.peek();
    return next != null
        && (largeBytes == 0 || largeBytes + next.call().getSerializedSize() <= windowBytes);
  }

  private StreamRequest pack() {
    StreamRequest.Builder message = StreamRequest.newBuilder();
    if (largeMayGo() && (smallSent || pending.isEmpty())) {
      smallSent = false;
      add(message, pendingLarge.remove());
      return message.build();
    }
    smallSent = true;
    int bytes = 0;
    while (!pending.isEmpty()
        && bytes < Limits.PACKED_BYTES
        && message.getCallsCount() < PACKED_CALLS) {
      Attempt next = pending.peek();
      int size = next.call().getSerializedSize();
      if (bytes > 0 && bytes + size > Limits.PACKED_BYTES) {
        break;
      }
      pending.remove();
      bytes += add(message, next) ? size : 0;
    }
    return message.build();
  }

  /** Whether it is sent: nobody may wait for it any more. */
  private boolean add(StreamRequest.Builder message, Attempt next) {
    if (next.isAbandoned()) {
      return false;
    }
    next.markSent(nanoTime.getAsLong());
    inFlight.put(next.call().getCallId(), next);
    largeBytes += isLarge(next) ? next.call().getSerializedSize() : 0;
    message.addCalls(next.call());
    return true;
  }

  private Connection connect() {
    channel.resetConnectBackoff();
    ClientCall<StreamRequest, StreamResponse> call =
        channel.newCall(KvGrpc.getStreamMethod(), transfer.options());
    Connection opened = new Connection(call, nanoTime.getAsLong());
    connection = opened;
    Metadata headers = new Metadata();
    headers.put(TrafficClass.TELL_RECEIVING, "1");
    call.start(opened, headers);
    call.request(1);
    return opened;
  }

  private void ended(Connection ended, Status status, Metadata trailers) {
    if (ended != connection) {
      return;
    }
    connection = null;
    asked = false;
    failures = ended.heard ? 0 : failures + 1;
    retryAtNanos = nanoTime.getAsLong() + (failures == 0 ? 0 : retryPolicy.jitterNanos(failures));
    List<Attempt> lost = new ArrayList<>(inFlight.values());
    List<Attempt> unsent = new ArrayList<>(pending);
    unsent.addAll(pendingLarge);
    inFlight.clear();
    largeBytes = 0;
    pending.clear();
    pendingLarge.clear();
    lastEnd = CallFailures.describe(status.asException());
    String text = "the connection to " + address + " ended: " + lastEnd;
    denial = ended.heard ? null : Denials.find(address, status.asException(trailers));
    Applied applied = Addressee.isWrongNode(trailers) ? Applied.NEVER : Applied.MAYBE;
    ErrorDetail maybe =
        denial != null ? denial : KvErrors.detail(Reason.UNAVAILABLE, applied, text);
    ErrorDetail never = maybe.toBuilder().setApplied(Applied.NEVER).build();
    lost.forEach(attempt -> replies.failed(attempt, maybe));
    unsent.stream()
        .filter(attempt -> !attempt.isAbandoned())
        .forEach(attempt -> replies.failed(attempt, never));
  }

  private ErrorDetail unreachable() {
    if (denial != null) {
      return denial.toBuilder().setApplied(Applied.NEVER).build();
    }
    return KvErrors.refused(
        Reason.UNAVAILABLE, "node at " + address + " is not reachable now: " + lastEnd);
  }

  /** One stream call; what arrives for an earlier one is ignored. */
  private final class Connection extends ClientCall.Listener<StreamResponse> {
    private final ClientCall<StreamRequest, StreamResponse> call;
    private long lastHeardNanos;
    private boolean heard;

    Connection(ClientCall<StreamRequest, StreamResponse> call, long nowNanos) {
      this.call = call;
      this.lastHeardNanos = nowNanos;
    }

    @Override
    public void onReady() {
      if (this == connection) {
        flush();
      }
    }

    @Override
    public void onMessage(StreamResponse message) {
      if (this != connection) {
        return;
      }
      if (message.getReceivingMillis() != 0) {
        transfer.sent(TimeUnit.MILLISECONDS.toNanos(message.getReceivingMillis()));
        call.request(1);
        return;
      }
      boolean established = heard;
      String revoked = null;
      heard = true;
      asked = false;
      lastHeardNanos = nanoTime.getAsLong();
      for (StreamReply reply : message.getRepliesList()) {
        Attempt attempt = forget(reply.getCallId());
        if (attempt == null) {
          continue;
        }
        if (established && reply.getError().getReason() == Reason.UNAUTHENTICATED) {
          revoked = reply.getError().getMessage();
          replies.failed(
              attempt, reply.getError().toBuilder().setReason(Reason.UNAVAILABLE).build());
        } else {
          replies.replied(attempt, reply);
        }
      }
      call.request(1);
      if (revoked != null) {
        // The files may hold newer credentials. If not, the next stream is refused.
        reset(revoked);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ended(this, status, trailers);
    }
  }
}
