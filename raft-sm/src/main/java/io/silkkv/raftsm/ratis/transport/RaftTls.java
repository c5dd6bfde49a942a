package io.silkkv.raftsm.ratis.transport;

import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.Peer;
import io.silkkv.router.tls.TlsMode;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.internal.tcnative.SSL;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS for Raft. Ratis authorizes nothing, so only a node's certificate passes the handshake.
 * The first byte tells TLS from plaintext: during a changeover the port takes both. Thread-safe.
 */
final class RaftTls implements ProtocolNegotiator {
  private final NodeTls tls;
  private final ProtocolNegotiator plaintext = InternalProtocolNegotiators.serverPlaintext();
  private final ProtocolNegotiator encrypted;

  private RaftTls(NodeTls tls) throws SSLException {
    this.tls = tls;
    this.encrypted =
        InternalProtocolNegotiators.serverTls(
            withoutResumption(
                GrpcSslContexts.configure(SslContextBuilder.forServer(tls.keyManager()))
                    .trustManager(tls.inboundTrust())
                    .clientAuth(ClientAuth.REQUIRE)
                    .protocols(NodeTls.PROTOCOLS)));
  }

  /** For the Raft port. */
  static ProtocolNegotiator inbound(NodeTls tls) {
    try {
      return tls.mode() == TlsMode.OFF
          ? InternalProtocolNegotiators.serverPlaintext()
          : new RaftTls(tls);
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** For connections to peers; null for plaintext. */
  static @Nullable SslContext outbound(NodeTls tls) {
    if (!tls.mode().connectsWithTls()) {
      return null;
    }
    try {
      return GrpcSslContexts.forClient()
          .keyManager(tls.keyManager())
          .trustManager(tls.outboundTrust())
          .protocols(NodeTls.PROTOCOLS)
          .build();
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A resumed session would keep the certificates from before a rotation. */
  private static SslContext withoutResumption(SslContextBuilder builder) throws SSLException {
    SslContext context = builder.sessionTimeout(1).build();
    if (context instanceof ReferenceCountedOpenSslContext boringSsl) {
      boringSsl.sessionContext().setSessionCacheEnabled(false);
    }
    return context;
  }

  /** Netty turns on the session tickets of TLS 1.3 for each engine, whatever its context says. */
  private static void sendNoTickets(SslHandler handler) {
    if (handler.engine() instanceof ReferenceCountedOpenSslEngine boringSsl) {
      SSL.setOptions(boringSsl.sslPointer(), SSL.SSL_OP_NO_TICKET);
    }
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new FirstByte(grpc);
  }

  @Override
  public AsciiString scheme() {
    return encrypted.scheme();
  }

  @Override
  public void close() {
    plaintext.close();
    encrypted.close();
  }

  /** Replaces itself by one of gRPC's own negotiations. */
  private final class FirstByte extends ChannelInboundHandlerAdapter {
    private final GrpcHttp2ConnectionHandler grpc;

    FirstByte(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      Channel channel = context.channel();
      SocketAddress remote = channel.remoteAddress();
      if (bytes.getByte(bytes.readerIndex()) == NodeTls.HANDSHAKE_RECORD) {
        negotiate(channel, encrypted);
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        sendNoTickets(handler);
        var _ =
            handler
                .handshakeFuture()
                .addListener(handshake -> {
                  if (handshake.isSuccess()) {
                    closeWhenDistrusted(channel, handler);
                  } else {
                    tls.handshakeFailed(NodeTls.Port.RAFT, remote, handshake.cause());
                  }
                });
      } else if (tls.identifyPlaintext() instanceof Peer.Refused refused) {
        bytes.release();
        tls.refused(NodeTls.Port.RAFT, remote, refused.reason());
        var _ = context.close();
        return;
      } else {
        Runnable uncount = tls.countPlaintext();
        var _ = channel.closeFuture().addListener(closed -> uncount.run());
        negotiate(channel, plaintext);
      }
      channel.pipeline().fireChannelRead(bytes);
    }

    private void closeWhenDistrusted(Channel channel, SslHandler handler) {
      // From this context a close passes gRPC by, whose graceful one would let open streams go on.
      ChannelHandlerContext socket = channel.pipeline().context(handler);
      Runnable ended =
          tls.closeWhenDistrusted(
              NodeTls.Port.RAFT,
              channel.remoteAddress(),
              handler.engine().getSession(),
              () -> {
                var _ = socket.close();
              });
      var _ = channel.closeFuture().addListener(closed -> ended.run());
    }

    private void negotiate(Channel channel, ProtocolNegotiator chosen) {
      channel
          .pipeline()
          .replace(this, null, chosen.newHandler(grpc))
          .fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
    }
  }
}
