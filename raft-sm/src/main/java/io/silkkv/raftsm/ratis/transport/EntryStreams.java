package io.silkkv.raftsm.ratis.transport;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's open streams of entries, and the cure for a connection that is stuck. TCP holds
 * everything behind a lost packet, and after a long fault it retransmits only every two minutes.
 * Heartbeats have their own connection, so the pulse sees nothing of that.
 *
 * <p>A new connection would make a slow link begin its large entry again and again. So it is made
 * only if a {@linkplain LinkProbes probe} is much quicker than the stream. Thread-safe.
 */
final class EntryStreams implements ClientInterceptor {
  /** The appender whose thread runs. */
  static final Context.Key<SilkLogAppender> APPENDER = Context.key("appender");

  private static final Logger LOG = LoggerFactory.getLogger(EntryStreams.class);

  /** A stream is probed after this silence, and a peer again after this pause. */
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int TIMES_QUICKER = 3;

  private final RaftTransport transport;
  private final ClientInterceptor inner;
  private final Set<EntryStream<?, ?>> open = ConcurrentHashMap.newKeySet();

  /** When the last probe of each peer has ended. */
  private final Map<RaftPeerId, CompletableFuture<Long>> probed = new ConcurrentHashMap<>();

  EntryStreams(RaftTransport transport, ClientInterceptor inner) {
    this.transport = transport;
    this.inner = inner;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> call = inner.interceptCall(method, options, next);
    SilkLogAppender appender = APPENDER.get();
    if (appender == null || !QuickAppends.appends(method)) {
      return call;
    }
    var stream = new EntryStream<>(call, appender, open, transport.nanoTime());
    appender.sendsOn(stream);
    return stream;
  }

  /** Of all groups, because they share the link. */
  long unansweredBytes(RaftPeerId peer) {
    return open.stream()
        .filter(stream -> stream.follower().equals(peer))
        .mapToLong(EntryStream::unansweredBytes)
        .sum();
  }

  /** Begins the probes that are due. Calls must not overlap. */
  void tick() {
    long now = transport.nanoTime().getAsLong();
    probed.values().removeIf(ended -> now - ended.getNow(now) >= SILENCE_NANOS);
    for (EntryStream<?, ?> stream : open) {
      if (stream.silentNanos() >= SILENCE_NANOS && !probed.containsKey(stream.follower())) {
        probed.put(
            stream.follower(),
            CompletableFuture.runAsync(() -> reconnectIfStuck(stream), transport.blocking())
                .handle((done, failure) -> transport.nanoTime().getAsLong()));
      }
    }
  }

  private void reconnectIfStuck(EntryStream<?, ?> stream) {
    RaftPeerId peer = stream.follower();
    long silent = stream.silentNanos();
    Duration limit = Duration.ofNanos(Math.min(silent / TIMES_QUICKER, SILENCE_NANOS));
    boolean stuck =
        transport
            .takeoverChecks()
            .deliver(stream.group(), peer, TakeoverChecks.ANY_LOG, unansweredBytes(peer), limit)
            .filter(took -> took.toNanos() <= silent / TIMES_QUICKER)
            .isPresent();
    if (stuck && stream.silentNanos() >= silent) {
      LOG.warn(
          "{} has answered no entries for {} s, but a new connection reaches it: reconnecting",
          peer,
          TimeUnit.NANOSECONDS.toSeconds(silent));
      transport.reconnect(peer);
    }
  }
}
