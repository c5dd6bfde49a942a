package io.silkkv.resp;

import io.netty.channel.EventLoop;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What all parts of one gateway share.
 *
 * @param loop the one thread on which they run
 * @param clock converts absolute times to TTLs
 * @param startNanos when the gateway started
 */
record GatewayContext(
    GatewaySettings settings,
    EventLoop loop,
    Clock clock,
    RespMetrics metrics,
    Scripts scripts,
    ExecutionTiers tiers,
    ValueCache values,
    long startNanos) {
  GatewayContext(GatewaySettings settings, EventLoop loop, Clock clock, RespMetrics metrics) {
    this(
        settings,
        loop,
        clock,
        metrics,
        new Scripts(loop, settings.luaProcesses()),
        new ExecutionTiers(loop),
        new ValueCache(settings.bufferBytes() / 2),
        loop.ticker().nanoTime());
  }

  /** Monotonic. */
  long nanos() {
    return loop.ticker().nanoTime();
  }

  /** Lets an execution on any thread use state that is confined to the event loop. */
  <T> T onLoop(Supplier<T> part) {
    try {
      return loop.inEventLoop() ? part.get() : CompletableFuture.supplyAsync(part, loop).join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    }
  }

  /**
   * Completes on the loop. Even after no pause, the sockets have been served by then, which a plain
   * task does not wait for.
   */
  CompletableFuture<Void> after(Duration pause) {
    var over = new CompletableFuture<Void>();
    var _ = loop.schedule(() -> over.complete(null), pause.toNanos(), TimeUnit.NANOSECONDS);
    return over;
  }
}
