package io.silkkv.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a sequence of calls waits for each of them, so that one piece of code serves the blocking and
 * the asynchronous client. Dependent actions never run on an I/O thread.
 */
enum Waiting {
  /** Every future is complete when it is returned. It needs no thread but the caller's. */
  BLOCKING,
  ASYNC;

  /** Makes a call. However it ends, so does the operation's own future, for {@link #after}. */
  <T> CompletableFuture<T> call(ClientCore core, Operation<T> operation) {
    if (this == ASYNC) {
      return core.callAsync(operation, core.options().waitForRoom());
    }
    try {
      return CompletableFuture.completedFuture(core.call(operation));
    } catch (RuntimeException failure) {
      operation.future().completeExceptionally(failure);
      return CompletableFuture.failedFuture(failure);
    }
  }

  /** Waits for the end of something that an I/O thread completes, whether it fails or not. */
  CompletableFuture<?> after(ClientCore core, CompletableFuture<?> other) {
    if (this == ASYNC && !other.isDone()) {
      return other.handleAsync((value, failure) -> true, core.callbacks());
    }
    // It has a deadline of its own, and an interrupt ends the next call.
    return CompletableFuture.completedFuture(other.handle((value, failure) -> true).join());
  }

  /** Takes steps until one is null or fails. Steps that are complete at once add no stack. */
  static CompletableFuture<?> repeat(Supplier<@Nullable CompletableFuture<?>> steps) {
    CompletableFuture<?> step = steps.get();
    while (step != null && step.state() == CompletableFuture.State.SUCCESS) {
      step = steps.get();
    }
    return step == null ? CompletableFuture.allOf() : step.thenCompose(taken -> repeat(steps));
  }

  /** A refusal that comes before any call is the future's, like any other. */
  static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> calls) {
    try {
      return calls.get();
    } catch (KvException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  /** The outcome of what was done {@link #BLOCKING}. */
  static <T> T result(CompletableFuture<T> done) {
    try {
      return done.join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    }
  }

  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
