package io.silkkv.node.net.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.silkkv.raftsm.runtime.Loops;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Holds Netty to the order of reads and timers that {@link SocketReads} relies on. */
class SocketReadsTest {
  private final SocketWait wait = new SocketWait();

  private final BlockingQueue<Read> reads = new LinkedBlockingQueue<>();

  private record Read(int bytes, long waitNanos) {}

  private long waitOfNext(int bytes) throws InterruptedException {
    Read read = reads.take();
    Assumptions.assumeTrue(read.bytes() == bytes, "the kernel has divided the bytes otherwise");
    return read.waitNanos();
  }

  @Test
  void aBacklogLastsOverFullReadsAndEndsWithATurnThatFindsNothing() throws Exception {
    try (GrpcThreads threads = new GrpcThreads(1);
        ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      EventLoop loop = threads.loops().next();
      LoopLag never = new LoopLag(loop.ticker().nanoTime() + TimeUnit.DAYS.toNanos(1));
      Channel channel =
          new Bootstrap()
              .group(loop)
              .channel(Loops.channelType())
              .option(ChannelOption.AUTO_READ, false)
              .option(ChannelOption.SO_RCVBUF, 1 << 20)
              .option(ChannelOption.RECVBUF_ALLOCATOR, new SocketReads(loop, never, wait))
              .handler(new Reader())
              .connect(listening.getLocalSocketAddress())
              .sync()
              .channel();
      try (Socket sender = listening.accept()) {
        sender.setTcpNoDelay(true);
        sender.getOutputStream().write(new byte[2 * SocketReads.READ_BYTES]);
        channel.config().setAutoRead(true);

        assertThat(waitOfNext(SocketReads.READ_BYTES)).isZero();
        assertThat(waitOfNext(SocketReads.READ_BYTES)).isPositive();
        Awaitility.await().forever().until(() -> !loop.submit(wait::mayHaveBacklog).get());
        sender.getOutputStream().write(1);
        assertThat(waitOfNext(1)).isZero();
      }
    }
  }

  private final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      reads.add(new Read(bytes.readableBytes(), wait.nanos()));
    }
  }
}
