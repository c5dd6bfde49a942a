package io.silkkv.raftsm.ratis.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.router.HostPort;
import io.silkkv.router.names.Detours;
import io.silkkv.router.names.HostAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Establishes a {@link Connection}, or ends it: resolves the name, tries its addresses in turn, and
 * exchanges greetings. Confined to the connection's loop, but for the listener's methods.
 */
final class Dial implements HostAddresses.Listener {
  /** Leaves time for a second address. */
  private static final int CONNECT_MILLIS = Frames.GREETING_SECONDS * 1000 / 2;

  /** Unsent bytes from which a wire is full: one full entry of small commands. */
  private static final WriteBufferWaterMark UNSENT = new WriteBufferWaterMark(128 << 10, 256 << 10);

  private final Connection connection;
  private final Endpoint endpoint;
  private final HostPort peer;
  private boolean resolved;

  private Dial(Connection connection, Endpoint endpoint) {
    this.peer = HostPort.parseWithOptionalBrackets(Detours.of(connection.address()));
    this.connection = connection;
    this.endpoint = endpoint;
  }

  /** Returns at once. */
  static void begin(Connection connection, Endpoint endpoint) {
    try {
      if (!connection.onLoop(new Dial(connection, endpoint)::resolve)) {
        connection.close();
      }
    } catch (IllegalArgumentException malformed) {
      connection.end(new IOException(malformed.getMessage()));
    }
  }

  private void resolve() {
    String host = peer.host();
    var deadline =
        connection.loop().schedule(this::giveUp, Frames.GREETING_SECONDS, TimeUnit.SECONDS);
    var _ =
        connection.whenEnded(_ -> {
          deadline.cancel(false);
          HostAddresses.SYSTEM.forget(host, this);
        });
    HostAddresses.SYSTEM.resolve(host, endpoint.blocking(), this::later, this);
  }

  private void later(Runnable task) {
    var _ = connection.loop().schedule(task, HostAddresses.FALLBACK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void giveUp() {
    if (!connection.isEstablished()) {
      connection.end(new IOException("no answer in " + Frames.GREETING_SECONDS + " s"));
    }
  }

  @Override
  public void resolved(List<InetAddress> addresses) {
    var _ =
        connection.onLoop(() -> {
          // The last addresses may have come before the name server's.
          if (!resolved) {
            resolved = true;
            connect(addresses);
          }
        });
  }

  @Override
  public void failed(UnknownHostException failure) {
    connection.end(failure);
  }

  private void connect(List<InetAddress> addresses) {
    var address = new InetSocketAddress(addresses.getFirst(), peer.port());
    ChannelFuture connecting =
        new Bootstrap()
            .group(connection.loop())
            .channel(Loops.channelType())
            .disableResolver()
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT)
            .handler(new ChannelInboundHandlerAdapter())
            .connect(address);
    var _ =
        connecting.addListener(done -> {
          if (done.isSuccess()) {
            greet(connecting.channel(), address);
          } else if (addresses.size() > 1 && !connection.hasEnded()) {
            connect(addresses.subList(1, addresses.size()));
          } else {
            connection.end(new IOException(done.cause().getMessage()));
          }
        });
  }

  private void greet(Channel channel, InetSocketAddress address) {
    Calling wire = new Calling(channel, endpoint.maxBodyBytes());
    Frames.keepAlive(channel);
    channel.pipeline().addLast(wire);
    endpoint.tls().connect(channel, peer);
    var _ = connection.whenEnded(_ -> wire.close());
    var _ =
        wire.ended()
            .thenAccept(cause -> {
              if (cause instanceof Calling.SpeaksHttp2) {
                connection.established(
                    endpoint.fallback().connect(connection, address, endpoint.tls().outbound()));
              } else {
                connection.end(cause);
              }
            });
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    var _ =
        answer.whenComplete((greeting, failure) -> {
          if (failure == null) {
            admit(wire, greeting);
          } else if (failure instanceof Refusal refusal) {
            connection.end(refusal);
          }
        });
    wire.send(Method.GREET, endpoint.identity().greeting().encode(), answer);
  }

  private void admit(Wire wire, byte[] greeting) {
    try {
      endpoint
          .identity()
          .admitCallee(connection.peerId(), Greeting.decode(ByteBuffer.wrap(greeting)));
      connection.established(wire);
    } catch (Refusal | RuntimeException failure) {
      connection.end(Refusal.of(failure));
    }
  }
}
