package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.pulse.PulseLinks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's streams to the {@link PulseService} of its peers. They share the connection of
 * heartbeats and votes. So they find out when that is stuck, and keep it ready for an election.
 * Thread-safe.
 */
final class PulseStreams implements PulseLinks {
  private static final Logger LOG = LoggerFactory.getLogger(PulseStreams.class);

  private final CheckedFunction<RaftPeerId, Channel, IOException> channels;
  private final Consumer<RaftPeerId> reconnect;
  private final Executor blocking;
  private final Set<Stream> streams = ConcurrentHashMap.newKeySet();

  /** Never false again. */
  private volatile boolean closed;

  /**
   * @param channels may block
   * @param reconnect may block
   */
  PulseStreams(
      CheckedFunction<RaftPeerId, Channel, IOException> channels,
      Consumer<RaftPeerId> reconnect,
      Executor blocking) {
    this.channels = channels;
    this.reconnect = reconnect;
    this.blocking = blocking;
  }

  @Override
  public Link open(String peerId, Listener listener) {
    Stream stream = new Stream(peerId, listener);
    streams.add(stream);
    blocking.execute(stream::open);
    return stream;
  }

  @Override
  public void reconnect(String peerId) {
    blocking.execute(() -> reconnect.accept(RaftPeerId.valueOf(peerId)));
  }

  /** An open stream would delay the closing of its connection. */
  void close() {
    closed = true;
    streams.forEach(Stream::close);
  }

  /** Its monitor keeps the users of the call apart, which is not thread-safe. */
  private final class Stream extends ClientCall.Listener<byte[]> implements Link {
    private final String peerId;
    private final Listener listener;

    /** Beats that came before the call was open. The pulse sends only a few without an echo. */
    @GuardedBy("this")
    private final List<byte[]> early = new ArrayList<>();

    @GuardedBy("this")
    private @Nullable ClientCall<byte[], byte[]> call;

    @GuardedBy("this")
    private boolean ended;

    Stream(String peerId, Listener listener) {
      this.peerId = peerId;
      this.listener = listener;
    }

    void open() {
      try {
        ClientCall<byte[], byte[]> opened =
            channels
                .apply(RaftPeerId.valueOf(peerId))
                .newCall(PulseService.BEAT, CallOptions.DEFAULT.withExecutor(Runnable::run));
        opened.start(this, new Metadata());
        opened.request(Integer.MAX_VALUE);
        synchronized (this) {
          if (ended || closed) {
            opened.cancel("it is not needed", null);
          } else {
            call = opened;
            early.forEach(opened::sendMessage);
          }
        }
      } catch (IOException | RuntimeException failure) {
        onClose(Status.fromThrowable(failure), new Metadata());
      }
    }

    @Override
    public synchronized void send(Beat beat) {
      byte[] message = PulseService.encode(peerId, beat);
      if (call != null) {
        call.sendMessage(message);
      } else if (!ended) {
        early.add(message);
      }
    }

    @Override
    public synchronized void close() {
      ClientCall<byte[], byte[]> open = call;
      ended = true;
      call = null;
      streams.remove(this);
      if (open != null) {
        open.cancel("it is not needed", null);
      }
    }

    @Override
    public void onMessage(byte[] echo) {
      listener.echoed(PulseService.readEcho(echo));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      LOG.debug("the pulse of {} has ended: {}", peerId, status);
      listener.ended(status.getCode() == Status.Code.UNIMPLEMENTED);
    }
  }
}
