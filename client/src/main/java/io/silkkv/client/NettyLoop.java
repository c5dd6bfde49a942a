package io.silkkv.client;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.silkkv.router.HostPort;
import io.silkkv.router.Limits;
import io.silkkv.router.names.ClusterChannel;
import io.silkkv.router.names.ClusterPin;
import io.silkkv.router.names.NodeResolver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A {@link ClientLoop} on a Netty event loop, with real sockets. */
final class NettyLoop implements ClientLoop {
  private static final int CONNECT_TIMEOUT_MILLIS = 1000;
  private static final int KEEP_ALIVE_SECONDS = 10;
  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 3;

  /** A page of a scan or a batch get may exceed its soft limit by one value. */
  private static final int MAX_INBOUND_BYTES = 4 * Limits.MESSAGE_BYTES;

  private static final long TERMINATION_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** A look-up of a name that hangs for longer finds nobody; it takes seconds at most. */
  private static final int TERMINATION_POLLS = 30_000;

  /** A channel has one under way at most. */
  private static final int MAX_LOOK_UPS = 4096;

  private static final int LOOK_UP_IDLE_SECONDS = 5;

  private final SleepingLoop loop = new SleepingLoop();

  /** Looks up the names of nodes, which may block. */
  private final ThreadPoolExecutor lookUps;

  private final AtomicInteger lookUpsUnderWay = new AtomicInteger();

  /** All that were made; confined to the thread. */
  private final List<ManagedChannel> channels = new ArrayList<>();

  NettyLoop() {
    FrameLog.turnOff();
    lookUps =
        new ThreadPoolExecutor(
            1,
            1,
            LOOK_UP_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_LOOK_UPS),
            task -> thread(task, "silkkv-client-names"));
    lookUps.allowCoreThreadTimeOut(true);
  }

  static Thread thread(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public void executeWhenAwake(Runnable task) {
    loop.lazyExecute(task);
  }

  @Override
  public void wake() {
    try {
      loop.execute(() -> {});
    } catch (RejectedExecutionException ended) {
      // It ran all its tasks before it ended.
    }
  }

  @Override
  public void whenIdle(Runnable task) {
    if (loop.inEventLoop() && !loop.isShuttingDown()) {
      loop.execute(task);
    } else {
      task.run();
    }
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    var _ = loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public ManagedChannel channel(
      HostPort endpoint, ChannelCredentials credentials, ClusterPin cluster) {
    String target = NodeResolver.target(endpoint.toString());
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(target, credentials)
            .eventLoopGroup(loop)
            .channelType(NioSocketChannel.class)
            .executor(this)
            .offloadExecutor(this::lookUp)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            // Finds a connection for bulk that is dead although the node answers small calls.
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .maxInboundMessageSize(MAX_INBOUND_BYTES)
            .proxyDetector(address -> null)
            .disableRetry()
            .disableServiceConfigLookUp();
    ManagedChannel channel = ClusterChannel.build(builder, cluster);
    channels.add(channel);
    return channel;
  }

  @Override
  public long busyNanos() {
    return loop.busyNanos.get();
  }

  private void lookUp(Runnable task) {
    lookUpsUnderWay.incrementAndGet();
    lookUps.execute(() -> {
      try {
        task.run();
      } finally {
        lookUpsUnderWay.decrementAndGet();
      }
    });
  }

  /**
   * A channel that is still connecting, or looking its node's address up, comes back to this thread
   * from others, and would find a thread that is gone.
   */
  @Override
  public void shutdown() {
    execute(() -> {
      channels.forEach(ManagedChannel::shutdownNow);
      endWithChannels(TERMINATION_POLLS);
    });
  }

  @Override
  public void awaitEnd(long nanos) throws InterruptedException {
    loop.terminationFuture().await(nanos, TimeUnit.NANOSECONDS);
  }

  private void endWithChannels(int polls) {
    boolean ended =
        channels.stream().allMatch(ManagedChannel::isTerminated) && lookUpsUnderWay.get() == 0;
    if (ended || polls == 0) {
      lookUps.shutdown();
      var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    } else {
      schedule(() -> endWithChannels(polls - 1), TERMINATION_POLL_NANOS);
    }
  }

  /**
   * Netty rounds its sleep to milliseconds, and so spins through the last half of one before each
   * timer. A busy client has hundreds a second. Here it sleeps, and they are up to 1 ms late.
   */
  private static final class SleepingLoop extends SingleThreadIoEventLoop {
    private static final long HALF_A_MILLISECOND = TimeUnit.MICROSECONDS.toNanos(500);

    final AtomicLong busyNanos = new AtomicLong();

    SleepingLoop() {
      super(null, (ThreadFactory) task -> thread(task, "silkkv-client"), NioIoHandler.newFactory());
    }

    @Override
    protected boolean runAllTasks(long timeoutNanos) {
      long start = ticker().nanoTime();
      boolean ran = super.runAllTasks(timeoutNanos);
      busyNanos.addAndGet(ticker().nanoTime() - start);
      return ran;
    }

    @Override
    protected long delayNanos(long nowNanos) {
      long delay = super.delayNanos(nowNanos);
      // The largest value means no timer.
      return delay <= 0 || delay > Long.MAX_VALUE - HALF_A_MILLISECOND
          ? delay
          : delay + HALF_A_MILLISECOND;
    }
  }
}
