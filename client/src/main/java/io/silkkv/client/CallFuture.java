package io.silkkv.client;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future that the application holds. The I/O thread completes another one, so no dependent
 * action ever runs there. Ending this one early gives the call up.
 *
 * <p>A dependent action that waits for such a future delivers its outcome itself: the executor that
 * would do so may have no other thread.
 */
final class CallFuture<T> extends CompletableFuture<T> {
  private static final ThreadLocal<Boolean> DELIVERING = ThreadLocal.withInitial(() -> false);

  private final CompletableFuture<T> outcome;

  CallFuture(CompletableFuture<T> outcome) {
    this.outcome = outcome;
  }

  /** Whether the calling thread is in a dependent action of such a future. */
  static boolean inCallback() {
    return DELIVERING.get();
  }

  /** Completes this future as the call ended, and so runs its dependent actions. */
  void deliver() {
    boolean nested = DELIVERING.get();
    DELIVERING.set(true);
    try {
      super.complete(outcome.join());
    } catch (CompletionException failed) {
      super.completeExceptionally(failed.getCause() == null ? failed : failed.getCause());
    } catch (CancellationException givenUp) {
      super.cancel(false);
    } finally {
      DELIVERING.set(nested);
    }
  }

  @Override
  public T join() {
    if (inCallback()) {
      deliver();
    }
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    if (inCallback()) {
      ended().get();
      deliver();
    }
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (inCallback()) {
      ended().get(timeout, unit);
      deliver();
    }
    return super.get(timeout, unit);
  }

  @Override
  public boolean cancel(boolean interrupt) {
    outcome.cancel(false);
    return super.cancel(interrupt);
  }

  @Override
  public boolean complete(T value) {
    return giveUp(super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return giveUp(super.completeExceptionally(failure));
  }

  private boolean giveUp(boolean completed) {
    outcome.cancel(false);
    return completed;
  }

  private CompletableFuture<Boolean> ended() {
    return outcome.handle((value, failure) -> true);
  }
}
