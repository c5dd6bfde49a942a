package io.silkkv.node.net.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.silkkv.node.platform.EventLoops;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.runtime.Threads;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The event loops that serve clients and forward to other nodes. Calls are handled on the loop that
 * read them, and replies that another thread produced are sent by the loop that owns the
 * connection: so a call that memory answers has no hand-off at all, and all results of one log
 * entry for one client cost one. Nothing that runs here may wait. Thread-safe.
 */
public final class GrpcThreads implements EventLoops, AutoCloseable {
  /** A loop holds the message that it works on outside of all budgets. */
  private static final long HEAP_PER_LOOP = 64 << 20;

  private final EventLoopGroup loops;
  private final Map<Thread, Executor> loopOfThread = new ConcurrentHashMap<>();
  private final Map<EventLoop, LoopLag> lags = new ConcurrentHashMap<>();

  /**
   * Gives accepted connections to the loops in turn. Netty's own turn also advances with every task
   * and timer, so several connections of a busy client would share a loop while others have none.
   */
  private static final class EvenLoops extends MultiThreadIoEventLoopGroup {
    private final List<EventLoop> members;
    private final AtomicInteger connections = new AtomicInteger();

    EvenLoops(int threads, IoHandlerFactory polling) {
      super(threads, Threads.numbered("silkkv-grpc"), polling);
      members = Loops.of(this).members();
    }

    @Override
    public ChannelFuture register(Channel connection) {
      int turn = Math.floorMod(connections.getAndIncrement(), members.size());
      return members.get(turn).register(connection);
    }
  }

  /**
   * @param loopThreads number of event loops; 1 or more. On two cores one is best: the other core
   *     is busy with the log
   */
  public GrpcThreads(int loopThreads) {
    loops = new EvenLoops(loopThreads, Loops.polling());
    for (EventExecutor loop : loops) {
      loop.execute(() -> loopOfThread.put(Thread.currentThread(), loop));
    }
  }

  /** Half of the processors, as far as the heap allows; at least one. */
  public static GrpcThreads forThisMachine() {
    Runtime runtime = Runtime.getRuntime();
    long loops = Math.min(runtime.availableProcessors() / 2, runtime.maxMemory() / HEAP_PER_LOOP);
    return new GrpcThreads((int) Math.max(1, loops));
  }

  @Override
  public Executor current() {
    return loopOfThread.getOrDefault(Thread.currentThread(), loops);
  }

  @Override
  public @Nullable Executor own() {
    return loopOfThread.get(Thread.currentThread());
  }

  @Override
  public EventLoopGroup loops() {
    return loops;
  }

  @Override
  public long takeLongestLagNanos() {
    return lags.entrySet().stream()
        .mapToLong(lag -> lag.getValue().takeLongestNanos(lag.getKey().ticker().nanoTime()))
        .max()
        .orElse(0);
  }

  /** The lag of the calling thread's loop. Its timer starts here, and ends with the loop. */
  LoopLag lagOf(EventLoop loop) {
    return lags.computeIfAbsent(
        loop,
        first -> {
          LoopLag lag = new LoopLag(loop.ticker().nanoTime());
          keepTime(loop, lag);
          return lag;
        });
  }

  private static void keepTime(EventLoop loop, LoopLag lag) {
    long pause = lag.fired(loop.ticker().nanoTime());
    if (!loop.isShuttingDown()) {
      var _ = loop.schedule(() -> keepTime(loop, lag), pause, TimeUnit.NANOSECONDS);
    }
  }

  /** For raft-sm, whose leaders send their entries on them. */
  public Loops members() {
    return Loops.of(loops);
  }

  /** Ends the loops, after the servers and channels on them. Waits up to five seconds. */
  @Override
  public void close() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
  }
}
