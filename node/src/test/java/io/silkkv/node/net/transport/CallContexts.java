package io.silkkv.node.net.transport;

import io.grpc.Context;
import io.netty.channel.embedded.EmbeddedChannel;
import io.silkkv.node.platform.config.ClientLimits;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * What services expect around a call, for calls that come over no socket. Each caller has a
 * connection of its own, since connections take turns in queues.
 */
public final class CallContexts implements Function<String, Context> {
  private final ClientConnections all =
      new ClientConnections(new ClientLimits(32, 1L << 30, 1L << 30));
  private final Map<String, ClientConnection> byCaller = new HashMap<>();

  @Override
  public Context apply(String caller) {
    ClientConnection connection =
        byCaller.computeIfAbsent(
            caller,
            first -> new ClientConnection(all, new EmbeddedChannel(), loop -> new LoopLag(0)));
    Context before = Context.ROOT.attach();
    try {
      return new InboundCall(connection).context();
    } finally {
      Context.ROOT.detach(before);
    }
  }
}
