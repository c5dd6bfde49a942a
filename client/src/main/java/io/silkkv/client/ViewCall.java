package io.silkkv.client;

import io.silkkv.router.Plural;
import io.silkkv.v1.Condition;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the function of a view or a transaction until a run counts: it has got all its reads from
 * one view, and has committed its writes. What it has made of a read that failed for an expired
 * view does not count, even if it has caught the exception.
 *
 * <p>The deadline only keeps new runs from beginning. Each call of a run has a whole one, so that
 * no commit is left in doubt for having begun late.
 *
 * @param <R> what the function is given
 */
abstract sealed class ViewCall<R extends Reads, T> extends CompoundCall<T> {
  /**
   * So many runs may begin after the deadline because a view has expired. A node readies the view
   * of a long function for all keys around those that it has read, so the next run rarely does.
   */
  private static final int LATE_RUNS = 4;

  final Function<ViewRun, R> handles;
  private final long deadlineNanos;

  /** Both belong to the thread that has ended a run. */
  volatile ViewRun run;

  private int lateRuns;

  private ViewCall(ClientCore core, String name, long callNanos, Function<ViewRun, R> handles) {
    super(core, name);
    this.handles = handles;
    this.deadlineNanos = core.deadlineAfter(callNanos);
    this.run = new ViewRun(core, callNanos, null);
  }

  /** Whether a run that has ended counts. If not, the next one is ready. */
  final CompletableFuture<Boolean> counts(R handle, @Nullable Throwable thrown, Waiting way) {
    TransactionState transaction = handle instanceof KvTransaction own ? own.end() : null;
    KvException expiry = run.expiry();
    if (expiry != null) {
      afterExpiry(expiry);
      return CompletableFuture.completedFuture(false);
    }
    run.release();
    if (transaction == null
        || outcome.isDone()
        || thrown instanceof KvException
        || thrown instanceof Error) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Optional<Condition>> conflict = transaction.commit(thrown == null, way);
    return conflict.thenCompose(failed ->
        failed.isEmpty()
            ? CompletableFuture.completedFuture(true)
            : afterConflict(failed.get(), way).thenApply(paused -> false));
  }

  private void afterExpiry(KvException expiry) {
    int runs = retry() + 1;
    if (deadlineNanos - core.now() <= 0 && lateRuns++ == LATE_RUNS) {
      throw new KvException.DeadlineExceeded(
          "the function lost its view in each of its "
              + Plural.of(runs, "run")
              + ", and changed nothing; last failure: "
              + expiry.getMessage(),
          false,
          expiry);
    }
    run = run.again();
  }

  /** The next run needs a new moment. */
  private CompletableFuture<?> afterConflict(Condition failed, Waiting way) {
    int earlier = retry();
    long left = deadlineNanos - core.now();
    if (left <= 0) {
      throw new KvException.DeadlineExceeded(earlier + 1, failed);
    }
    run = run.again();
    CompletableFuture<Void> over = new CompletableFuture<>();
    core.timers().backOff(earlier, left, () -> over.complete(null));
    return way.after(core, over);
  }

  /** All on the caller's thread. */
  static final class Blocking<R extends Reads, T> extends ViewCall<R, T> {
    private final Function<R, T> function;

    Blocking(
        ClientCore core,
        String name,
        long callNanos,
        Function<ViewRun, R> handles,
        Function<R, T> function) {
      super(core, name, callNanos, handles);
      this.function = function;
    }

    @Override
    void begin() {
      try {
        while (!outcome.isDone()) {
          runOnce(handles.apply(run));
        }
      } finally {
        run.release();
      }
    }

    private void runOnce(R handle) {
      T result;
      try {
        result = function.apply(handle);
      } catch (RuntimeException thrown) {
        if (Waiting.result(counts(handle, thrown, Waiting.BLOCKING))) {
          throw thrown;
        }
        return;
      }
      if (Waiting.result(counts(handle, null, Waiting.BLOCKING))) {
        outcome.complete(result);
      }
    }
  }

  /** The first run begins on the caller's thread, the others where the client runs callbacks. */
  static final class Async<R extends Reads, T> extends ViewCall<R, T> {
    private final Function<R, ? extends CompletionStage<T>> function;

    Async(
        ClientCore core,
        String name,
        long callNanos,
        Function<ViewRun, R> handles,
        Function<R, ? extends CompletionStage<T>> function) {
      super(core, name, callNanos, handles);
      this.function = function;
    }

    @Override
    void begin() {
      // Also when the application gives up.
      var _ = outcome.whenComplete((result, failure) -> run.release());
      runOnce();
    }

    private void runOnce() {
      if (outcome.isDone()) {
        run.release();
        return;
      }
      R handle = handles.apply(run);
      CompletableFuture<T> ran = CompletableFuture.completedFuture(handle).thenCompose(function);
      var _ =
          ran.handle((result, thrown) -> thrown == null ? null : Waiting.cause(thrown))
              .thenCompose(thrown -> end(handle, ran, thrown))
              .exceptionally(failure -> outcome.completeExceptionally(Waiting.cause(failure)));
    }

    private CompletableFuture<Boolean> end(
        R handle, CompletableFuture<T> ran, @Nullable Throwable thrown) {
      return counts(handle, thrown, Waiting.ASYNC)
          .thenApply(counts -> {
            if (!counts) {
              core.callbacks().execute(this::runOnce);
              return false;
            }
            return thrown == null
                ? outcome.complete(ran.resultNow())
                : outcome.completeExceptionally(thrown);
          });
    }
  }
}
