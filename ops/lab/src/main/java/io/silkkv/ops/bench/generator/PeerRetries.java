package io.silkkv.ops.bench.generator;

import io.silkkv.router.Plural;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a peer's client the retries that SilkKV's has: a call is sent again after an error or the
 * attempt timeout, until its deadline. The first success of any attempt ends it. Thread-safe.
 */
public final class PeerRetries {
  /** The limits of every system's client. They are the defaults of SilkKV's. */
  public static final Duration DEADLINE = Duration.ofSeconds(5);

  static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

  /** After an error. The pause doubles, and is the mean of the random one of SilkKV's client. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(5);

  private static final int MAX_DOUBLINGS = 6;

  /** Runs a task after a delay, unless the returned future is cancelled. */
  @FunctionalInterface
  interface Timer {
    Future<?> after(Duration delay, Runnable task);
  }

  private final Timer timer;

  PeerRetries(Timer timer) {
    this.timer = timer;
  }

  /** The timer's thread ends when no call is open. */
  static PeerRetries inRealTime() {
    ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1);
    timers.setRemoveOnCancelPolicy(true);
    timers.setKeepAliveTime(DEADLINE.toNanos(), TimeUnit.NANOSECONDS);
    timers.allowCoreThreadTimeOut(true);
    return new PeerRetries(
        (delay, task) -> timers.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS));
  }

  <T extends @Nullable Object> CompletableFuture<T> call(Supplier<CompletableFuture<T>> request) {
    Call<T> call = new Call<>(request);
    call.after(DEADLINE, call::expire);
    call.attempt(0);
    return call.result;
  }

  private final class Call<T extends @Nullable Object> {
    private final Supplier<CompletableFuture<T>> request;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final AtomicInteger attempts = new AtomicInteger();

    /** Written by whichever thread completes an attempt. */
    private volatile String lastError = "no answer";

    Call(Supplier<CompletableFuture<T>> request) {
      this.request = request;
    }

    /** An attempt that both times out and fails still has only one successor. */
    void attempt(int number) {
      if (result.isDone() || !attempts.compareAndSet(number, number + 1)) {
        return;
      }
      Runnable next = () -> attempt(number + 1);
      after(ATTEMPT_TIMEOUT, next);
      var _ =
          send()
              .whenComplete((value, error) -> {
                if (error == null) {
                  result.complete(value);
                } else {
                  lastError = error.toString();
                  after(FIRST_PAUSE.multipliedBy(1L << Math.min(number, MAX_DOUBLINGS)), next);
                }
              });
    }

    private CompletableFuture<T> send() {
      try {
        return request.get();
      } catch (RuntimeException refused) {
        return CompletableFuture.failedFuture(refused);
      }
    }

    void after(Duration delay, Runnable task) {
      Future<?> pending = timer.after(delay, task);
      var _ = result.whenComplete((value, error) -> pending.cancel(false));
    }

    void expire() {
      result.completeExceptionally(
          new TimeoutException("after " + Plural.of(attempts.get(), "attempt") + ": " + lastError));
    }
  }
}
