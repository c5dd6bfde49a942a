package io.silkkv.client;

import io.silkkv.router.Plural;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs a function until a run has got all its reads from one view. What it has made of a read that
 * failed for an expired view does not count, even if it has caught the exception.
 *
 * <p>The deadline only keeps a new run from beginning. Each call of a run has a whole one.
 */
abstract sealed class ViewCall<T> extends CompoundCall<T> {
  private final long deadlineNanos;

  /** Replaced by the thread that has ended a run. */
  volatile ViewRun run;

  private ViewCall(ClientCore core, long callNanos) {
    super(core, "read");
    this.deadlineNanos = core.deadlineAfter(callNanos);
    this.run = new ViewRun(core, callNanos, null);
  }

  /** Whether the run has expired; then the next is ready. */
  final boolean runsAgain() {
    KvException expiry = run.expiry();
    if (expiry == null) {
      return false;
    }
    if (deadlineNanos - core.now() <= 0) {
      throw new KvException.DeadlineExceeded(
          "the view was not complete before its deadline, after "
              + Plural.of(retry() + 1, "run")
              + " of its function: give it more time; last failure: "
              + expiry.getMessage(),
          false,
          expiry);
    }
    var _ = retry();
    run = run.again();
    return true;
  }

  /** All on the caller's thread. */
  static final class Blocking<T> extends ViewCall<T> {
    private final Function<KvView, T> function;

    Blocking(ClientCore core, long callNanos, Function<KvView, T> function) {
      super(core, callNanos);
      this.function = function;
    }

    @Override
    void begin() {
      try {
        while (!outcome.isDone()) {
          runOnce();
        }
      } finally {
        run.release();
      }
    }

    private void runOnce() {
      T result;
      try {
        result = function.apply(new KvView(run));
      } catch (RuntimeException thrown) {
        if (runsAgain()) {
          return;
        }
        throw thrown;
      }
      if (!runsAgain()) {
        outcome.complete(result);
      }
    }
  }

  /** The first run begins on the caller's thread, the others where the client runs callbacks. */
  static final class Async<T> extends ViewCall<T> {
    private final Function<KvView, ? extends CompletionStage<T>> function;

    Async(
        ClientCore core, long callNanos, Function<KvView, ? extends CompletionStage<T>> function) {
      super(core, callNanos);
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
      var _ =
          CompletableFuture.completedFuture(new KvView(run))
              .thenCompose(function)
              .whenComplete((result, thrown) -> {
                try {
                  if (runsAgain()) {
                    core.callbacks().execute(this::runOnce);
                  } else if (thrown == null) {
                    outcome.complete(result);
                  } else {
                    outcome.completeExceptionally(ViewRun.cause(thrown));
                  }
                } catch (KvException late) {
                  outcome.completeExceptionally(late);
                }
              });
    }
  }
}
