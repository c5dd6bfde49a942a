package io.silkkv.resp;

import io.netty.channel.EventLoop;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * What all parts of one gateway share.
 *
 * @param loop the one thread on which they run
 * @param clock converts absolute times to lifetimes
 * @param startNanos when the gateway started
 */
record Surroundings(
    Settings settings,
    EventLoop loop,
    Clock clock,
    RespMetrics metrics,
    Scripts scripts,
    long startNanos) {
  Surroundings(Settings settings, EventLoop loop, Clock clock, RespMetrics metrics) {
    this(settings, loop, clock, metrics, new Scripts(loop), loop.ticker().nanoTime());
  }

  /** Monotonic. */
  long nanos() {
    return loop.ticker().nanoTime();
  }

  /** Completes on the loop. */
  CompletableFuture<Void> after(Duration pause) {
    var over = new CompletableFuture<Void>();
    var unused = loop.schedule(() -> over.complete(null), pause.toNanos(), TimeUnit.NANOSECONDS);
    return over;
  }
}
