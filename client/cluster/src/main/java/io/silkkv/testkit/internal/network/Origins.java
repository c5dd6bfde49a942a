package io.silkkv.testkit.internal.network;

import java.io.IOException;
import java.net.InetSocketAddress;

/** Tells a {@link TcpProxy} who has opened its connections. Called on a thread of the proxy. */
@FunctionalInterface
public interface Origins {
  /** For the connections that are open now. It may take long. */
  Lookup now() throws IOException;

  /** Finds the origins of some connections. */
  @FunctionalInterface
  interface Lookup {
    /**
     * A node, or {@link Network#CLIENTS}.
     *
     * @param listener the index of the listener at which the connection has arrived
     */
    String of(int listener, InetSocketAddress caller);
  }
}
