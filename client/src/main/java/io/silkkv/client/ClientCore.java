package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.ShardMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The state that {@link KvClient} and {@link AsyncKvClient} share: admission, the I/O thread and
 * what runs on it. Thread-safe.
 */
final class ClientCore {
  /** How long a blocked caller trusts the I/O thread to end its call after the deadline. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final ClientOptions options;
  private final ClientRuntime runtime;
  private final InFlightLimit limit;
  private final ClientLoop loop;
  private final Callbacks callbacks;
  private final IoThreads threads;
  private final IoThread mainThread;
  private final Timers timers;
  private final AtomicBoolean closed = new AtomicBoolean();

  private ClientCore(ClientOptions options, ClientRuntime runtime) {
    this.options = options;
    this.runtime = runtime;
    this.loop = runtime.loops().get();
    this.callbacks = new Callbacks(runtime.callbackThreads(), loop::whenIdle, loop::wake);
    this.limit = new InFlightLimit(options.maxInFlightCalls(), options.maxInFlightBytes());
    this.threads = new IoThreads(loop, runtime, options, limit, callbacks::allowThreads);
    this.mainThread = threads.main();
    this.timers = new Timers(loop, new RetryPolicy(runtime.random()));
  }

  static ClientCore start(ClientOptions options, ClientRuntime runtime) {
    return new ClientCore(options, runtime);
  }

  ClientOptions options() {
    return options;
  }

  InFlightLimit limit() {
    return limit;
  }

  Timers timers() {
    return timers;
  }

  boolean isClosed() {
    return closed.get();
  }

  long now() {
    return runtime.nanoTime().getAsLong();
  }

  /** The moment after which a call that starts now has failed. */
  long deadlineAfter(long nanos) {
    return now() + nanos;
  }

  /** 16 bytes that no other client has. */
  ByteString freshId() {
    return runtime.sessionIds().get();
  }

  /** Only for the I/O thread; null before the first call. */
  @Nullable ShardMap map() {
    return mainThread.map();
  }

  /** See {@link KvClient#connect}. */
  void connect(long timeoutNanos) {
    if (closed.get()) {
      throw new KvException.Closed(false);
    }
    CompletableFuture<Void> onLoop = new CompletableFuture<>();
    CompletableFuture<Void> loaded = onLoop.thenCompose(started -> mainThread.loadMap());
    try {
      loop.execute(() -> onLoop.complete(null));
      RoutingWarmUp.run();
      loaded.get(timeoutNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException ended) {
      throw new KvException.Closed(false);
    } catch (ExecutionException failure) {
      throw unwrap(failure);
    } catch (TimeoutException late) {
      throw new KvException.DeadlineExceeded(
          "no node of " + options.endpoints() + " answered before the deadline", false, null);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new KvException.Interrupted(false, interrupt);
    }
  }

  /** A watch that is not open yet. */
  WatchDriver watchRun(WatchOptions what, long deadlineNanos) {
    return new WatchDriver(this, mainThread.watches(), what, deadlineNanos);
  }

  /** Where the application's code runs, and may block. */
  Executor callbacks() {
    return task -> callbacks.execute(onCallbackExecutor(task));
  }

  /** {@link #submit} for a future that the application gets. */
  <T> CompletableFuture<T> callAsync(Operation<T> operation) {
    return callAsync(operation, false);
  }

  /**
   * @param waits whether the caller is blocked, and not refused, at the {@link InFlightLimit}
   */
  <T> CompletableFuture<T> callAsync(Operation<T> operation, boolean waits) {
    operation.movable();
    boolean nested = CallFuture.inCallback();
    CallListener.Call call = started(operation);
    // A callback cannot wait for the callbacks.
    if (nested ? callbacksLag() || callbacks.isSaturated() : !waits && callbacksLag()) {
      refuse(operation, "callbacks do not keep up: make them quicker, or start fewer calls");
    } else if (waits) {
      submitWhenAdmitted(operation, nested);
    } else {
      var _ = submit(operation);
    }
    CallFuture<T> future = new CallFuture<>(operation.future());
    if (operation.future().isDone()) {
      deliver(
          operation, operation.future().handle((value, failure) -> failure).join(), call, future);
      return future;
    }
    var _ =
        operation
            .future()
            .whenComplete((value, failure) -> {
              Runnable delivery =
                  onCallbackExecutor(() -> deliver(operation, failure, call, future));
              if (nested) {
                callbacks.executeFirst(delivery);
              } else {
                callbacks.execute(delivery);
              }
            });
    return future;
  }

  private boolean callbacksLag() {
    return callbacks.waiting() > 2L * options.maxInFlightCalls();
  }

  private void submitWhenAdmitted(Operation<?> operation, boolean nested) {
    try {
      if (!nested && callbacksLag()) {
        callbacks.awaitQueued(remainingNanos(operation));
      }
      awaitAdmission(operation);
      start(operation);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      operation.future().completeExceptionally(new KvException.Interrupted(false, interrupt));
    } catch (KvException.DeadlineExceeded late) {
      operation.future().completeExceptionally(late);
    }
  }

  private void awaitAdmission(Operation<?> operation) throws InterruptedException {
    if (!limit.acquire(operation.weight(), () -> remainingNanos(operation))) {
      throw new KvException.DeadlineExceeded(
          "the "
              + operation.what()
              + " was not admitted before its deadline: "
              + limit
              + "; start fewer calls at a time, or raise the client's limits",
          false,
          null);
    }
  }

  private static void deliver(
      Operation<?> ended,
      @Nullable Throwable failure,
      CallListener.Call call,
      CallFuture<?> future) {
    try {
      call.ended(ended.retries(), failure);
    } finally {
      future.deliver();
    }
  }

  /** The application's executor is its code too: it may block, or run the task in place. */
  private Runnable onCallbackExecutor(Runnable task) {
    return () -> {
      try {
        options.hooks().callbackExecutor().execute(task);
      } catch (RejectedExecutionException shutDown) {
        // The application ended its executor first; its futures still have to end.
        task.run();
      }
    };
  }

  private static void refuse(Operation<?> operation, String why) {
    operation
        .future()
        .completeExceptionally(new KvException.Overloaded(ErrorReason.OVERLOADED, why, false));
  }

  /**
   * Starts a call, or fails it at once when too much is in flight. Never blocks. The future
   * completes on the main I/O thread, so it is not for the application.
   */
  <T> CompletableFuture<T> submit(Operation<T> operation) {
    if (!limit.tryAcquire(operation.weight())) {
      refuse(
          operation,
          limit + ": wait for earlier calls, raise the client's limits, or set waitForRoom");
    } else {
      start(operation);
    }
    return operation.future();
  }

  /** Like {@link #submit}, for a call that bypasses the {@link InFlightLimit}. */
  <T> CompletableFuture<T> submitOwn(Operation<T> operation) {
    operation.ofTheClient();
    start(operation);
    return operation.future();
  }

  /** Like {@link #submitOwn}, ahead of earlier writes to its keys. Only for the I/O thread. */
  <T> CompletableFuture<T> submitAhead(Operation<T> operation) {
    if (closed.get()) {
      return CompletableFuture.failedFuture(new KvException.Closed(false));
    }
    operation.ofTheClient();
    mainThread.begin(operation);
    return operation.future();
  }

  /** Runs the application's hooks, on the thread that makes the call. */
  private CallListener.Call started(Operation<?> operation) {
    operation.trace(options.hooks().traceIds().get());
    return options.hooks().listener().started(operation.name());
  }

  /** Starts a call once the {@link InFlightLimit} admits it, and waits for its outcome. */
  <T> T call(Operation<T> operation) {
    CallListener.Call call = started(operation);
    RuntimeException failure = null;
    try {
      operation.awaited();
      operation.movable();
      return startAndWait(operation);
    } catch (RuntimeException thrown) {
      failure = thrown;
      throw thrown;
    } finally {
      call.ended(operation.retries(), failure);
    }
  }

  private <T> T startAndWait(Operation<T> operation) {
    try {
      awaitAdmission(operation);
      start(operation);
      return outcome(operation);
    } catch (InterruptedException interrupt) {
      operation.future().cancel(false);
      Thread.currentThread().interrupt();
      throw new KvException.Interrupted(operation.isWrite(), interrupt);
    }
  }

  /** Waits for the outcome of a call that was started. */
  <T> T outcome(Operation<T> operation) throws InterruptedException {
    try {
      return operation.future().get(remainingNanos(operation) + GRACE_NANOS, TimeUnit.NANOSECONDS);
    } catch (ExecutionException failure) {
      throw unwrap(failure);
    } catch (TimeoutException stuck) {
      // A range deletion has a new deadline for each shard.
      if (remainingNanos(operation) > 0 || !operation.future().cancel(false)) {
        return outcome(operation);
      }
      throw new KvException.DeadlineExceeded(
          "the client's I/O thread did not get to run: the JVM was paused, or lacks CPU",
          operation.isWrite(),
          null);
    }
  }

  private static RuntimeException unwrap(ExecutionException failure) {
    if (failure.getCause() instanceof KvException known) {
      // Let the trace show who waited, not the I/O thread.
      known.fillInStackTrace();
      return known;
    }
    return new IllegalStateException("a fault of the client: please report it", failure);
  }

  /** Fails what is in flight, closes sessions and connections and ends the thread. Idempotent. */
  void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    runtime.callbackThreads().keepNone();
    loop.execute(timers::close);
    loop.execute(threads::close);
    try {
      threads.awaitEnd(CLOSE_NANOS - 2 * CLOSE_NANOS / 10);
      callbacks.awaitQueued(CLOSE_NANOS / 10);
      // A servlet container reports a thread that outlives its application.
      runtime.callbackThreads().awaitEnd(CLOSE_NANOS / 10);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
    }
  }

  private void start(Operation<?> operation) {
    try {
      if (!closed.get()) {
        IoThread starter = threads.starterOf(operation);
        Runnable start = () -> starter.start(operation);
        if (starter == mainThread && CallFuture.inCallback() && !operation.isAwaited()) {
          loop.executeWhenAwake(start);
          if (!callbacks.wakesLater()) {
            loop.wake();
          }
        } else {
          starter.loop().execute(start);
        }
        return;
      }
    } catch (RejectedExecutionException ended) {
      // Closed in the meantime; the caller learns it below.
    }
    if (operation.holdsPermit()) {
      limit.release(operation.weight());
    }
    operation.future().completeExceptionally(new KvException.Closed(false));
  }

  private long remainingNanos(Operation<?> operation) {
    return Math.max(0, operation.deadlineNanos() - now());
  }
}
