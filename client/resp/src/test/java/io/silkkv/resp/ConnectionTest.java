package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.silkkv.client.KvClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A connection without a login: each command gets an error, and needs no cluster. */
class ConnectionTest {
  private static final int BUFFER_BYTES = 4 << 20;

  /** So many replies exceed a quarter of the buffers. */
  private static final int CLOGGING = 100_000;

  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final Deque<ChannelPromise> unread = new ArrayDeque<>();
  private final EmbeddedChannel channel = new EmbeddedChannel();

  @BeforeEach
  void connect() {
    channel.freezeTime();
    var settings =
        new GatewaySettings(
            new Databases(""), Login.REQUIRED, false, false, false, 1, BUFFER_BYTES, 1);
    var shared =
        new GatewayContext(
            settings, channel.eventLoop(), Clock.systemUTC(), new RespMetrics(meters));
    var session = new Session(1, new Logins(KvClient::builder, shared), shared);
    var socket =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void write(ChannelHandlerContext context, Object bytes, ChannelPromise read) {
            ((ByteBuf) bytes).release();
            unread.add(read);
          }
        };
    channel
        .pipeline()
        .addLast(
            socket,
            Connection.stallTimer(),
            new Connection(channel, session, new Connections(shared)))
        .fireChannelActive();
  }

  private void send(String commands) {
    channel.writeInbound(Unpooled.copiedBuffer(commands, StandardCharsets.US_ASCII));
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      channel.advanceTimeBy(1, TimeUnit.SECONDS);
      channel.runPendingTasks();
    }
  }

  @Test
  void aClientThatReadsNothingIsNotReadAndIsClosedAfterAMinute() {
    send("ping\r\n".repeat(CLOGGING));

    pass(59);
    assertThat(channel.isOpen()).isTrue();
    assertThat(channel.config().isAutoRead()).isFalse();

    pass(2);
    assertThat(channel.isOpen()).isFalse();
    assertThat(meters.get("silkkv.resp.evictions").tag("reason", "not_reading").counter().count())
        .isEqualTo(1);
    assertThat(meters.get("silkkv.resp.buffer").gauge().value()).isZero();
  }

  @Test
  void aClientThatReadsSlowlyStays() {
    send("ping\r\n".repeat(CLOGGING));

    for (int i = 0; i < 5; i++) {
      pass(50);
      assertThat(channel.config().isAutoRead()).isFalse();
      unread.remove().trySuccess();
    }

    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void aFewUnreadRepliesCloseOnlyAConnectionThatHasQuit() {
    send("ping\r\n");
    pass(600);
    assertThat(channel.isOpen()).isTrue();

    send("quit\r\n");
    pass(61);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void commandsThatHaveArrivedRunAfterTheClientIsGone() {
    send("ping\r\n".repeat(CLOGGING));

    channel.pipeline().fireExceptionCaught(new IOException("Connection reset"));
    while (!unread.isEmpty()) {
      unread.remove().tryFailure(new IOException("Broken pipe"));
    }
    pass(1);

    assertThat(meters.get("silkkv.resp.commands").timer().count()).isEqualTo(CLOGGING);
    assertThat(meters.get("silkkv.resp.connections").gauge().value()).isZero();
    assertThat(meters.get("silkkv.resp.buffer").gauge().value()).isZero();
  }
}
