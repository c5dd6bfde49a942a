package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Ticker;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Long work on the event loop pauses for others. Each reading of the clock takes a quarter of a
 * time slice.
 */
class TimeSliceTest {
  private final EmbeddedChannel channel =
      EmbeddedChannel.builder()
          .ticker(
              new Ticker() {
                private long nanos;

                @Override
                public long initialNanoTime() {
                  return 0;
                }

                @Override
                public long nanoTime() {
                  nanos += Connection.SLICE_NANOS / 4;
                  return nanos;
                }

                @Override
                public void sleep(long delay, TimeUnit unit) {
                  nanos += unit.toNanos(delay);
                }
              })
          .build();
  private final GatewayContext shared =
      new GatewayContext(
          new GatewaySettings(new Databases(""), Login.OFF, false, false, false, 1, 64 << 20, 1),
          channel.eventLoop(),
          Clock.systemUTC(),
          new RespMetrics(new SimpleMeterRegistry()));

  /** No command here calls the cluster. */
  private final Logins logins =
      new Logins(() -> KvClient.builder().endpoint("127.0.0.1:1"), shared);

  @AfterEach
  void close() {
    logins.close().join();
  }

  /** Returns the most bytes of replies that the loop has written without a pause. */
  private int exchange(String commands, String replies) {
    var received = new StringBuilder();
    var most = new AtomicInteger();
    // Outside such a handler, each write makes the embedded channel run all its tasks.
    var socket =
        new ChannelDuplexHandler() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object bytes) {
            context.fireChannelRead(bytes);
            most.set(received.length());
            for (int turn = 0; turn < 10_000 && received.length() < replies.length(); turn++) {
              int before = received.length();
              channel.runPendingTasks();
              most.accumulateAndGet(received.length() - before, Math::max);
            }
          }

          @Override
          public void write(ChannelHandlerContext context, Object bytes, ChannelPromise read) {
            received.append(((ByteBuf) bytes).toString(StandardCharsets.US_ASCII));
            ((ByteBuf) bytes).release();
            read.trySuccess();
          }
        };
    channel
        .pipeline()
        .addLast(
            socket,
            new Connection(channel, new Session(1, logins, shared), new Connections(shared)))
        .fireChannelActive();
    channel.writeInbound(Unpooled.copiedBuffer(commands, StandardCharsets.US_ASCII));
    assertThat(replies.contentEquals(received)).isTrue();
    return most.get();
  }

  @Test
  void aLongPipelineRunsInTurns() {
    String replies = "+PONG\r\n".repeat(1000);

    assertThat(exchange("ping\r\n".repeat(1000), replies)).isLessThan(replies.length() / 10);
  }

  @Test
  void aLargeReplyIsWrittenInTurns() {
    String bulk = "$" + Value.MAX_BYTES + "\r\n" + "x".repeat(Value.MAX_BYTES) + "\r\n";

    assertThat(exchange("*2\r\n$4\r\necho\r\n" + bulk + "ping\r\n", bulk + "+PONG\r\n"))
        .isLessThan(Value.MAX_BYTES);
  }

  @Test
  void aScanPausesAlthoughMoreEntriesAreThere() {
    var demand = new AtomicLong();
    var reader = new ScanReader(shared, entry -> true);
    reader.onSubscribe(
        new Flow.Subscription() {
          @Override
          public void request(long entries) {
            demand.addAndGet(entries);
          }

          @Override
          public void cancel() {}
        });
    var entry = new KvEntry(new byte[1024], new byte[0], 1);

    for (int i = 0; i < ScanReader.PORTION_BYTES / 1024 && demand.get() > 0; i++) {
      demand.decrementAndGet();
      reader.onNext(entry);
    }

    assertThat(demand).hasValue(0);
    channel.runPendingTasks();
    assertThat(demand).hasPositiveValue();
  }
}
