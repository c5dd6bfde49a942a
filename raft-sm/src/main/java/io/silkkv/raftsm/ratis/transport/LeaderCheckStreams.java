package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.consensus.LeaderCheck;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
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
 * This node's streams to the {@link LeaderCheckService} of its peers. They share the connection of
 * the heartbeats, where no entry is in their way, and end with it when the pulse replaces it.
 * Thread-safe.
 */
final class LeaderCheckStreams implements LeaderCheck.Transport {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderCheckStreams.class);

  /** A peer that is down, or runs a release without the service, is left alone for so long. */
  private static final int RETRY_TICKS = 10;

  /** An open stream would delay the closing of its connection. */
  private static final int IDLE_TICKS = 30;

  private final CheckedFunction<RaftPeerId, Channel, IOException> channels;
  private final Executor blocking;
  private final Map<String, Stream> streams = new ConcurrentHashMap<>();

  /** Never false again. */
  private volatile boolean closed;

  /**
   * @param channels may block
   */
  LeaderCheckStreams(
      CheckedFunction<RaftPeerId, Channel, IOException> channels, Executor blocking) {
    this.channels = channels;
    this.blocking = blocking;
  }

  @Override
  public CompletableFuture<BitSet> ask(String peerId, List<LeaderCheck.Question> questions) {
    return streams
        .computeIfAbsent(peerId, Stream::new)
        .ask(LeaderCheckService.message(peerId, questions));
  }

  /** Call it every 100 ms or so. */
  void tick() {
    streams.values().removeIf(Stream::expires);
  }

  /** No peer is asked any more. */
  void close() {
    closed = true;
    streams.values().forEach(Stream::end);
  }

  /** Its monitor also keeps the users of the call apart, which is not thread-safe. */
  private final class Stream extends ClientCall.Listener<byte[]> {
    private final String peerId;

    /** Null until it is open. */
    @GuardedBy("this")
    private @Nullable ClientCall<byte[], byte[]> call;

    @GuardedBy("this")
    private @Nullable CompletableFuture<BitSet> awaited;

    @GuardedBy("this")
    private boolean ended;

    /** Since the last question, or since the end. */
    @GuardedBy("this")
    private int ticks;

    Stream(String peerId) {
      this.peerId = peerId;
    }

    synchronized CompletableFuture<BitSet> ask(byte[] message) {
      if (ended || closed) {
        return CompletableFuture.completedFuture(new BitSet(0));
      }
      CompletableFuture<BitSet> answer = new CompletableFuture<>();
      awaited = answer;
      ticks = 0;
      if (call == null) {
        blocking.execute(() -> open(message));
      } else {
        call.sendMessage(message);
      }
      return answer;
    }

    private void open(byte[] first) {
      try {
        ClientCall<byte[], byte[]> opened =
            channels
                .apply(RaftPeerId.valueOf(peerId))
                .newCall(LeaderCheckService.ASK, CallOptions.DEFAULT.withExecutor(Runnable::run));
        opened.start(this, new Metadata());
        opened.request(Integer.MAX_VALUE);
        synchronized (this) {
          if (ended) {
            opened.cancel("it is not needed", null);
          } else {
            call = opened;
            opened.sendMessage(first);
          }
        }
      } catch (IOException | RuntimeException failure) {
        onClose(Status.fromThrowable(failure), new Metadata());
      }
    }

    @Override
    public void onMessage(byte[] answer) {
      takeAwaited().complete(BitSet.valueOf(answer));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      LOG.debug("the leader check stream of {} has ended: {}", peerId, status);
      end();
    }

    void end() {
      CompletableFuture<BitSet> answer;
      synchronized (this) {
        // First, because a cancel may call back at once, and so under this monitor.
        answer = takeAwaited();
        if (!ended) {
          ended = true;
          ticks = 0;
          if (call != null) {
            call.cancel("it is not needed", null);
          }
        }
      }
      answer.complete(new BitSet(0));
    }

    private synchronized CompletableFuture<BitSet> takeAwaited() {
      CompletableFuture<BitSet> answer = awaited;
      awaited = null;
      return answer == null ? new CompletableFuture<>() : answer;
    }

    /** Counts a tick, and tells whether the next question is to open a new stream. */
    boolean expires() {
      synchronized (this) {
        if (++ticks < (ended ? RETRY_TICKS : IDLE_TICKS)) {
          return false;
        }
      }
      end();
      return true;
    }
  }
}
