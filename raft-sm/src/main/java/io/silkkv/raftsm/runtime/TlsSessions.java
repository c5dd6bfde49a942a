package io.silkkv.raftsm.runtime;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.internal.tcnative.SSL;
import javax.net.ssl.SSLException;

/**
 * The TLS of a port, without resumption: a resumed session would keep the certificates from before
 * a rotation. Thread-safe.
 */
public final class TlsSessions {
  private final SslContext context;

  public TlsSessions(SslContextBuilder server) throws SSLException {
    context = server.sessionTimeout(1).build();
    if (context instanceof ReferenceCountedOpenSslContext boringSsl) {
      boringSsl.sessionContext().setSessionCacheEnabled(false);
    }
  }

  public SslHandler newHandler(ByteBufAllocator buffers) {
    SslHandler handler = context.newHandler(buffers);
    // Netty turns on the session tickets of TLS 1.3 for each engine, whatever its context says.
    if (handler.engine() instanceof ReferenceCountedOpenSslEngine boringSsl) {
      SSL.setOptions(boringSsl.sslPointer(), SSL.SSL_OP_NO_TICKET);
    }
    return handler;
  }
}
