package io.silkkv.node.observe.console;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.router.CallFailures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the last answer to a query. However many pages are open, it is asked once per interval,
 * and never while none is. Thread-safe.
 */
final class Polled<T> {
  /** How long pages wait for an answer. Each holds one of the few HTTP threads meanwhile. */
  private static final long TIMEOUT_MILLIS = 700;

  /** Beyond the interval, until an answer no longer counts as current. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /**
   * What is known.
   *
   * @param value the last answer; null before the first
   * @param age of that
   * @param failure why the last question got none; empty when it got one
   * @param failing for how long questions in a row have got none
   * @param current whether the answer stands for the present
   */
  record Reading<T>(
      @Nullable T value, Duration age, String failure, Duration failing, boolean current) {}

  private final Supplier<CompletableFuture<T>> question;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private @Nullable CompletableFuture<?> asked;

  @GuardedBy("this")
  private CompletableFuture<Void> timeout = CompletableFuture.completedFuture(null);

  @GuardedBy("this")
  private long askedNanos;

  @GuardedBy("this")
  private @Nullable T value;

  @GuardedBy("this")
  private long valueNanos;

  @GuardedBy("this")
  private String failure = "";

  @GuardedBy("this")
  private long failingNanos;

  /**
   * @param question whose answer always completes
   */
  Polled(Supplier<CompletableFuture<T>> question, LongSupplier nanoTime) {
    this.question = question;
    this.nanoTime = nanoTime;
  }

  /** Asks if that is due. The result completes with the answer, or soon without it. */
  synchronized CompletableFuture<Void> refresh(Duration interval) {
    long now = nanoTime.getAsLong();
    if (asked == null || (asked.isDone() && now - askedNanos >= interval.toNanos())) {
      // A failure says nothing about a time in which nobody has asked.
      if (now - askedNanos > interval.plus(GRACE).toNanos()) {
        failure = "";
      }
      askedNanos = now;
      CompletableFuture<Void> noted =
          CompletableFuture.completedFuture(null)
              .thenCompose(go -> question.get())
              .handle(this::note);
      asked = noted;
      timeout = noted.copy().completeOnTimeout(null, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
    return timeout;
  }

  private synchronized @Nullable Void note(@Nullable T answer, @Nullable Throwable thrown) {
    if (thrown == null) {
      value = answer;
      valueNanos = nanoTime.getAsLong();
    } else if (failure.isEmpty()) {
      failingNanos = askedNanos;
    }
    failure = thrown == null ? "" : CallFailures.describe(thrown);
    return null;
  }

  synchronized Reading<T> reading(Duration interval) {
    long now = nanoTime.getAsLong();
    Duration age = Duration.ofNanos(now - valueNanos);
    Duration failing = Duration.ofNanos(failure.isEmpty() ? 0 : now - failingNanos);
    boolean current = value != null && failure.isEmpty() && age.compareTo(interval.plus(GRACE)) < 0;
    return new Reading<>(value, age, failure, failing, current);
  }
}
