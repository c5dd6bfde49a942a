package io.silkkv.raftsm.ratis.transport;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.thirdparty.io.grpc.Context;

/**
 * Runs the callbacks of one gRPC stream in their order: on the event loop when they cannot block,
 * otherwise on a pool. At most one message waits, because its callback asks for the next.
 *
 * <p>gRPC calls it from one thread at a time.
 */
final class LoopOrPool {
  private final Executor pool;
  private final Consumer<RuntimeException> failed;

  /** Callbacks that wait for the pool or run there. */
  private final AtomicInteger away = new AtomicInteger();

  /**
   * @param failed ends the stream, as gRPC does when a callback throws on the loop
   */
  LoopOrPool(Executor pool, Consumer<RuntimeException> failed) {
    this.pool = MoreExecutors.newSequentialExecutor(pool);
    this.failed = failed;
  }

  /**
   * @param quick whether the callback cannot block; asked only once all earlier ones have ended
   */
  void run(BooleanSupplier quick, Runnable callback) {
    if (away.get() == 0 && quick.getAsBoolean()) {
      callback.run();
    } else {
      onPool(callback);
    }
  }

  void onPool(Runnable callback) {
    Runnable inContext = Context.current().wrap(callback);
    away.incrementAndGet();
    pool.execute(() -> {
      try {
        inContext.run();
      } catch (RuntimeException failure) {
        failed.accept(failure);
      } finally {
        away.decrementAndGet();
      }
    });
  }
}
