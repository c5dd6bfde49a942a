package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The stream on which an appender sends entries, with what the follower has not answered yet.
 * Thread-safe; the monitor is a leaf.
 */
final class EntryStream<Q, R> extends SimpleForwardingClientCall<Q, R> {
  private final SilkLogAppender appender;
  private final Set<EntryStream<?, ?>> open;
  private final LongSupplier nanoTime;

  /** Sizes of the unanswered requests. Flow control and {@link #isFull} bound them. */
  @GuardedBy("this")
  private final Queue<Integer> requests = new ArrayDeque<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long waitsSince;

  /** Written by gRPC's last callback. */
  private volatile boolean closed;

  /**
   * @param open has this stream from its start to its end
   */
  EntryStream(
      ClientCall<Q, R> call,
      SilkLogAppender appender,
      Set<EntryStream<?, ?>> open,
      LongSupplier nanoTime) {
    super(call);
    this.appender = appender;
    this.open = open;
    this.nanoTime = nanoTime;
  }

  RaftGroupId group() {
    return appender.getServer().getMemberId().getGroupId();
  }

  RaftPeerId follower() {
    return appender.getFollowerId();
  }

  synchronized long unansweredBytes() {
    return bytes;
  }

  /** For how long a request has waited while no answer came; 0 when none waits. */
  synchronized long silentNanos() {
    return requests.isEmpty() || closed ? 0 : nanoTime.getAsLong() - waitsSince;
  }

  /** Whether a further request would only pile up in this process. */
  boolean isFull() {
    return !closed && !super.isReady();
  }

  /**
   * Ratis would wait for a full stream on the thread that also sends the heartbeats, so a slow link
   * would cause an election. The appender asks {@link #isFull} instead.
   */
  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void sendMessage(Q message) {
    if (message instanceof AppendEntriesRequestProto request) {
      sent(request.getSerializedSize());
    }
    super.sendMessage(message);
  }

  private synchronized void sent(int size) {
    if (requests.isEmpty()) {
      waitsSince = nanoTime.getAsLong();
    }
    requests.add(size);
    bytes += size;
  }

  private synchronized void answered() {
    Integer size = requests.poll();
    bytes -= size == null ? 0 : size;
    waitsSince = nanoTime.getAsLong();
  }

  @Override
  public void start(Listener<R> replies, Metadata headers) {
    open.add(this);
    super.start(
        new SimpleForwardingClientCallListener<>(replies) {
          @Override
          public void onMessage(R reply) {
            answered();
            super.onMessage(reply);
          }

          @Override
          public void onReady() {
            super.onReady();
            appender.getEventAwaitForSignal().signal();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            closed = true;
            open.remove(EntryStream.this);
            super.onClose(status, trailers);
          }
        },
        headers);
  }
}
