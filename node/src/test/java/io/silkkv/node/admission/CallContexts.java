package io.silkkv.node.admission;

import io.grpc.Context;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.function.Supplier;

/** What services expect around a call, for calls that come over no socket. */
public final class CallContexts implements Supplier<Context> {
  private final Connection connection =
      new Connection(
          new Connections(new ClientLimits(32, 1L << 30, 1L << 30)), new EmbeddedChannel());

  @Override
  public Context get() {
    Context before = Context.ROOT.attach();
    try {
      return new InboundCall(connection).context();
    } finally {
      Context.ROOT.detach(before);
    }
  }
}
