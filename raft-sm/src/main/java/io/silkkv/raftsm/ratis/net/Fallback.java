package io.silkkv.raftsm.ratis.net;

import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Talks with peers that speak HTTP/2 in place of {@link Frames}. */
public interface Fallback {
  /** Takes over an accepted connection, from its first byte within TLS. */
  ChannelHandler serve() throws IOException;

  /**
   * Opens another socket for a connection, and {@linkplain Connection#end ends} it with that.
   *
   * @param tls null for plaintext
   */
  Wire connect(Connection connection, InetSocketAddress address, @Nullable SslContext tls);
}
