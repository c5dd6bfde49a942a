package io.silkkv.raftsm.ratis.net;

import io.grpc.netty.GrpcSslContexts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.silkkv.raftsm.runtime.TlsSessions;
import io.silkkv.router.HostPort;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.Peer.Refused;
import io.silkkv.router.tls.TlsMode;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS for Raft. Its calls have no further authorization, so only a node's certificate passes
 * the handshake. The first byte tells TLS from plaintext: during a changeover the port takes both.
 * The contexts are gRPC's, because a {@link Fallback}'s peer insists on its ALPN. Thread-safe.
 */
public final class RaftTls {
  private final NodeTls tls;
  private final @Nullable TlsSessions inbound;
  private final @Nullable SslContext outbound;

  public RaftTls(NodeTls tls) {
    this.tls = tls;
    try {
      this.inbound = tls.mode() == TlsMode.OFF ? null : inbound(tls);
      this.outbound = tls.mode().connectsWithTls() ? outbound(tls) : null;
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static TlsSessions inbound(NodeTls tls) throws SSLException {
    return new TlsSessions(
        GrpcSslContexts.configure(SslContextBuilder.forServer(tls.keyManager()))
            .trustManager(tls.inboundTrust())
            .clientAuth(ClientAuth.REQUIRE)
            .protocols(NodeTls.PROTOCOLS));
  }

  private static SslContext outbound(NodeTls tls) throws SSLException {
    return GrpcSslContexts.forClient()
        .keyManager(tls.keyManager())
        .trustManager(tls.outboundTrust())
        .endpointIdentificationAlgorithm("HTTPS")
        .protocols(NodeTls.PROTOCOLS)
        .build();
  }

  /** For connections to peers; null for plaintext. */
  @Nullable SslContext outbound() {
    return outbound;
  }

  /** Secures a socket to a peer, whose certificate must name the host. */
  void connect(Channel channel, HostPort peer) {
    if (outbound != null) {
      channel.pipeline().addFirst(outbound.newHandler(channel.alloc(), peer.host(), peer.port()));
    }
  }

  /** Secures a socket of the Raft port, before anything is read from it. */
  void accept(Channel channel) {
    if (inbound != null) {
      channel.pipeline().addFirst(new FirstByte(inbound));
    }
  }

  /** Replaces itself by TLS, or leaves, or closes the connection. */
  private final class FirstByte extends ChannelInboundHandlerAdapter {
    private final TlsSessions sessions;

    FirstByte(TlsSessions sessions) {
      this.sessions = sessions;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      Channel channel = context.channel();
      SocketAddress remote = channel.remoteAddress();
      if (bytes.getByte(bytes.readerIndex()) == NodeTls.HANDSHAKE_RECORD) {
        SslHandler handler = sessions.newHandler(context.alloc());
        channel.pipeline().replace(this, null, handler);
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
      } else if (tls.identifyPlaintext() instanceof Refused refused) {
        bytes.release();
        tls.refused(NodeTls.Port.RAFT, remote, refused.reason());
        var _ = context.close();
        return;
      } else {
        Runnable uncount = tls.countPlaintext();
        var _ = channel.closeFuture().addListener(_ -> uncount.run());
        channel.pipeline().remove(this);
      }
      channel.pipeline().fireChannelRead(bytes);
    }

    private void closeWhenDistrusted(Channel channel, SslHandler handler) {
      // From this context a close passes TLS by, which would wait for a peer that does not read.
      ChannelHandlerContext socket = channel.pipeline().context(handler);
      Runnable ended =
          tls.closeWhenDistrusted(
              NodeTls.Port.RAFT,
              channel.remoteAddress(),
              handler.engine().getSession(),
              () -> {
                var _ = socket.close();
              });
      var _ = channel.closeFuture().addListener(_ -> ended.run());
    }
  }
}
