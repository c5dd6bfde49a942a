package io.silkkv.node.net.transport;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AsciiString;
import io.silkkv.raftsm.runtime.TlsSessions;
import io.silkkv.router.KvErrors;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.Peer;
import io.silkkv.router.tls.TlsMode;
import io.silkkv.v1.Reason;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settles the {@link Peer} of each connection to the client port before gRPC sees it. The first
 * byte tells TLS from plaintext. TLS goes to the head of the pipeline, so that admission control
 * sees the same bytes either way. Thread-safe.
 */
final class ClientPortTls implements ProtocolNegotiator {
  private static final Logger LOG = LoggerFactory.getLogger(ClientPortTls.class);

  /** Time to hear the reason. Then the client must connect again, perhaps with new files. */
  private static final long REFUSED_SECONDS = 3;

  /** An evicted client does not read, and its memory is needed now. */
  private static final long CLOSE_NOTIFY_MILLIS = 100;

  private final ProtocolNegotiator http2 = InternalProtocolNegotiators.serverPlaintext();
  private final NodeTls tls;
  private final TlsSessions ssl;

  private ClientPortTls(NodeTls tls) throws SSLException {
    this.tls = tls;
    this.ssl =
        new TlsSessions(
            GrpcSslContexts.configure(SslContextBuilder.forServer(tls.keyManager()))
                .trustManager(tls.deferredTrust())
                .clientAuth(ClientAuth.OPTIONAL)
                .protocols(NodeTls.PROTOCOLS));
  }

  /** Call it after other interceptors are added: the last one runs first. */
  static void secure(NettyServerBuilder server, NodeTls tls) throws SSLException {
    if (tls.mode() != TlsMode.OFF) {
      if (!OpenSsl.isAvailable()) {
        LOG.warn(
            "BoringSSL did not load, so TLS is slower: {}",
            String.valueOf(OpenSsl.unavailabilityCause()));
      }
      server.protocolNegotiator(new ClientPortTls(tls)).intercept(ClientPortTls::admit);
    }
  }

  private static <Q, R> ServerCall.Listener<Q> admit(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (Peer.of(call.getAttributes()) instanceof Peer.Refused refused) {
      StatusRuntimeException error =
          KvErrors.toStatus(KvErrors.refused(Reason.UNAUTHENTICATED, refused.reason()));
      call.close(error.getStatus(), error.getTrailers());
      return new ServerCall.Listener<>() {};
    }
    return next.startCall(call, headers);
  }

  /** Past gRPC, whose graceful close would let open streams go on. */
  private static void drop(Channel channel) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first != null) {
      var _ = first.close();
    }
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new Negotiation(grpc);
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of("https");
  }

  @Override
  public void close() {
    http2.close();
  }

  /** Holds gRPC's place in the pipeline until the peer is known. Confined to the event loop. */
  private final class Negotiation extends ChannelInboundHandlerAdapter {
    private final GrpcHttp2ConnectionHandler grpc;

    Negotiation(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      context.pipeline().addFirst(new FirstByte());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      Channel channel = context.channel();
      if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
        context.fireUserEventTriggered(event);
      } else if (handshake.isSuccess()) {
        SSLSession session = channel.pipeline().get(SslHandler.class).engine().getSession();
        Peer peer = tls.identify(session);
        serve(channel, peer);
        if (!(peer instanceof Peer.Refused)) {
          Runnable ended =
              tls.closeWhenDistrusted(
                  NodeTls.Port.CLIENT, channel.remoteAddress(), session, () -> drop(channel));
          var _ = channel.closeFuture().addListener(closed -> ended.run());
        }
      } else {
        tls.handshakeFailed(NodeTls.Port.CLIENT, channel.remoteAddress(), handshake.cause());
        context.fireExceptionCaught(handshake.cause());
      }
    }

    private void serve(Channel channel, Peer peer) {
      if (peer instanceof Peer.Refused refused) {
        tls.refused(NodeTls.Port.CLIENT, channel.remoteAddress(), refused.reason());
        var closing =
            channel
                .eventLoop()
                .schedule(
                    () -> {
                      var _ = channel.close();
                    },
                    REFUSED_SECONDS,
                    TimeUnit.SECONDS);
        var _ = channel.closeFuture().addListener(closed -> closing.cancel(false));
      } else if (peer instanceof Peer.Plaintext) {
        Runnable uncount = tls.countPlaintext();
        var _ = channel.closeFuture().addListener(closed -> uncount.run());
      }
      channel
          .pipeline()
          .replace(this, null, http2.newHandler(grpc))
          .fireUserEventTriggered(
              InternalProtocolNegotiationEvent.withAttributes(
                  InternalProtocolNegotiationEvent.getDefault(),
                  Attributes.newBuilder().set(Peer.KEY, peer).build()));
    }

    private final class FirstByte extends ChannelInboundHandlerAdapter {
      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        context.pipeline().remove(this);
        if (bytes.getByte(bytes.readerIndex()) == NodeTls.HANDSHAKE_RECORD) {
          SslHandler handler = ssl.newHandler(context.alloc());
          handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
          context.pipeline().addFirst(handler);
        } else {
          serve(context.channel(), tls.identifyPlaintext());
        }
        context.pipeline().fireChannelRead(bytes);
      }
    }
  }
}
