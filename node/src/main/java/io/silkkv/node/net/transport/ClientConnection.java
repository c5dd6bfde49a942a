package io.silkkv.node.net.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.silkkv.node.net.admission.Account;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Plural;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.StreamRequest;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to the client port: its place among the connections, and its accounts.
 *
 * <p>A slow client is left alone while memory suffices. When others are refused, a connection with
 * more than its share is evicted if it has stalled: a message in either direction is unfinished for
 * a whole round of a second, or its open calls alone exceed the share.
 *
 * <p>Confined to the channel's event loop, but for {@link #overdraft}, {@link #evict} and the
 * accounts.
 */
final class ClientConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final long ROUND_MILLIS = 1_000;

  /** Idle rounds after which a spare connection is closed; a JVM needs some for its first call. */
  private static final int SPARE_ROUNDS = 3;

  private static final String KV_PATH = "/" + KvGrpc.SERVICE_NAME + "/";
  private static final AsciiString USER_AGENT = AsciiString.of("user-agent");

  private final ClientConnections all;
  private final Channel channel;
  private final Function<EventLoop, LoopLag> lags;
  private final Account calls;
  private final Account receive;
  private final OutboundFrames outbound;
  private final SocketWait socketWait = new SocketWait();
  private final AtomicBoolean evicted = new AtomicBoolean();
  private final AtomicBoolean overdraftPending = new AtomicBoolean();
  private @Nullable InboundFrames inbound;

  /** Whether it has neither a client's place nor shown that it comes from a node. */
  private boolean spare;

  /** Whether the latest call of a spare connection is an operator's, which may take long. */
  private boolean operator;

  private int idleRounds;

  ClientConnection(ClientConnections all, Channel channel, Function<EventLoop, LoopLag> lags) {
    this.all = all;
    this.lags = lags;
    this.channel = channel;
    this.calls = new Account(all.calls(), this::overdraft);
    this.receive = new Account(all.receive(), this::evict);
    this.outbound = new OutboundFrames(calls);
    this.spare = !all.admitClient(channel, TrafficClass.SHORT);
  }

  Account calls() {
    return calls;
  }

  Account receive() {
    return receive;
  }

  SocketWait socketWait() {
    return socketWait;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    EventLoop loop = channel.eventLoop();
    channel.config().setRecvByteBufAllocator(new SocketReads(loop, lags.apply(loop), socketWait));
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    Future<?> rounds =
        context
            .executor()
            .scheduleWithFixedDelay(
                this::endRound, ROUND_MILLIS, ROUND_MILLIS, TimeUnit.MILLISECONDS);
    var _ = channel.closeFuture().addListener(closed -> rounds.cancel(false));
    context.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    // gRPC has added its handler by now, and has not seen a byte yet.
    if (inbound == null) {
      Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
      inbound = InboundFrames.watch(http2, this);

      channel.pipeline().addLast(outbound);
    }
    context.fireChannelRead(bytes);
  }

  /** Learns from the headers of a call who has connected. */
  void identify(Http2Headers headers) {
    if (spare) {
      idleRounds = 0;
      operator = !startsWith(headers.path(), KV_PATH);
      spare =
          !startsWith(headers.get(USER_AGENT), ClientConnections.NODE_AGENT)
              && !all.admitClient(channel, TrafficClass.SHORT);
    }
  }

  /** Why a {@code Kv} request may not use the connection; null if it may. */
  @Nullable ErrorDetail checkPlace(Object request) {
    spare = spare && !all.admitClient(channel, linkOf(request));
    if (!spare) {
      return null;
    }
    return KvErrors.overloaded(
        "this node has "
            + Plural.of(all.limits().connections(), "connection")
            + ", its limit (clients.max-connections); close clients that are not in"
            + " use, or share one between threads");
  }

  private static TrafficClass linkOf(Object request) {
    return request instanceof StreamRequest message && message.getCallsCount() > 0
        ? TrafficClass.of(message.getCalls(0))
        : TrafficClass.SHORT;
  }

  private static boolean startsWith(@Nullable CharSequence text, String prefix) {
    return text != null && text.toString().startsWith(prefix);
  }

  private void endRound() {
    int openCalls = inbound == null ? 0 : inbound.openCalls();
    boolean unread = outbound.endRound();
    boolean unfinished = inbound != null && inbound.endRound();
    boolean hoards = openCalls * InboundCall.OPEN_BYTES > all.receive().fairShare();
    boolean crowdsCalls = calls.starvesOthers();
    boolean crowdsReceive = receive.starvesOthers();
    if (((unread || unfinished) && (crowdsCalls || crowdsReceive)) || (hoards && crowdsReceive)) {
      evict();
    } else if (spare && (openCalls == 0 || !operator) && ++idleRounds >= SPARE_ROUNDS) {
      turnAway();
    }
  }

  /** Closes the connection behind what was written to it. */
  void turnAwaySoon() {
    channel.eventLoop().execute(this::turnAway);
  }

  private void turnAway() {
    if (channel.isOpen()) {
      all.countRefused();
      close();
    }
  }

  /**
   * Ends a connection that piles up replies which cannot be refused. A reply counts twice on its
   * way to the socket, so a small overdraft is judged after the loop's pending tasks.
   */
  private void overdraft() {
    long limit = all.calls().limit();
    if (calls.overdraws(limit / 2)) {
      evict();
    } else if (overdraftPending.compareAndSet(false, true)) {
      channel
          .eventLoop()
          .execute(() -> {
            overdraftPending.set(false);
            if (calls.overdraws(limit / 8)) {
              evict();
            }
          });
    }
  }

  boolean isEvicted() {
    return evicted.get();
  }

  /** Closes the connection to free its memory. For any thread. */
  void evict() {
    if (evicted.compareAndSet(false, true)) {
      all.countEvicted();
      LOG.warn(
          "Closing the connection of {}: it does not read its replies or finish its requests, and"
              + " other clients need the memory",
          channel.remoteAddress());
      channel.eventLoop().execute(this::close);
    }
  }

  /** From this handler on: gRPC's would wait for the open calls. */
  private void close() {
    ChannelHandlerContext context = channel.pipeline().context(this);
    if (context != null) {
      var _ = context.close();
    }
  }
}
