package io.silkkv.client;

import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A call of the application that takes any number of {@link Operation}s. Used once. */
abstract class CompoundCall<T> {
  final ClientCore core;

  /** May complete on the I/O thread. It is cancelled when the application gives up. */
  final CompletableFuture<T> outcome = new CompletableFuture<>();

  private final String name;
  private final AtomicInteger retries = new AtomicInteger();

  CompoundCall(ClientCore core, String name) {
    this.core = core;
    this.name = name;
  }

  abstract void begin();

  /** Undoes an outcome that came just as the application gave up. */
  void unclaimed(T value) {}

  /** Counts a retry, and returns how many came before it. */
  final int retry() {
    return retries.getAndIncrement();
  }

  /** Makes the call and waits for its outcome, whatever the callback threads do. */
  final T await() {
    CallListener.Call call = core.options().hooks().listener().started(name);
    RuntimeException failure = null;
    try {
      begin();
      return outcome();
    } catch (RuntimeException thrown) {
      failure = thrown;
      throw thrown;
    } finally {
      ended(call, failure);
    }
  }

  private T outcome() {
    try {
      return outcome.get();
    } catch (InterruptedException interrupt) {
      outcome.cancel(false);
      var _ = outcome.thenAccept(this::unclaimed);
      Thread.currentThread().interrupt();
      throw new KvException.Interrupted(false, interrupt);
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof KvException known
          ? (KvException) known.fillInStackTrace()
          : new IllegalStateException("a fault of the client: please report it", failed);
    }
  }

  /** An exception of the application's own is its way to give the call up. */
  private void ended(CallListener.Call call, @Nullable Throwable failure) {
    boolean own = failure != null && !(failure instanceof KvException);
    call.ended(retries.get(), own ? new CancellationException() : failure);
  }

  /** Makes the call, and returns the future for the application. */
  final CompletableFuture<T> start() {
    CallListener.Call call = core.options().hooks().listener().started(name);
    CallFuture<T> future = new CallFuture<>(outcome);
    var _ =
        outcome.whenCompleteAsync(
            (value, failure) -> {
              try {
                ended(call, failure);
              } finally {
                future.deliver();
                if (failure == null
                    && (future.isCompletedExceptionally()
                        || !Objects.equals(future.getNow(value), value))) {
                  unclaimed(value);
                }
              }
            },
            core.callbacks());
    begin();
    return future;
  }
}
