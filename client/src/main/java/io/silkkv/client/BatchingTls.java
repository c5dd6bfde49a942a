package io.silkkv.client;

import io.grpc.ChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.silkkv.router.tls.ClientTls;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;

/**
 * Has BoringSSL decrypt all that one read of the socket brings into one buffer. The engines that
 * gRPC asks for take one record at a time; a full HTTP/2 frame is nine bytes longer than a record,
 * so each would be copied together again. Where BoringSSL cannot load, the JDK's TLS runs as usual.
 * Thread-safe.
 */
final class BatchingTls extends SslContext {
  private final SslContext context;

  private BatchingTls(SslContext context) {
    this.context = context;
  }

  static ChannelCredentials credentials(ClientTls tls) {
    try {
      return NettySslContextChannelCredentials.create(
          new BatchingTls(
              GrpcSslContexts.forClient()
                  .trustManager(tls.trustManager())
                  .keyManager(tls.keyManager())
                  .build()));
    } catch (SSLException e) {
      throw new IllegalStateException("this JVM has no TLS", e);
    }
  }

  /** Netty gives such an engine only to its own handlers. */
  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    return context.newHandler(allocator, host, port).engine();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return context.newHandler(allocator).engine();
  }

  @Override
  public boolean isClient() {
    return true;
  }

  @Override
  public List<String> cipherSuites() {
    return context.cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation")
  public io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator
      applicationProtocolNegotiator() {
    return context.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return context.sessionContext();
  }
}
