package io.silkkv.client;

import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the function of a transaction until its reads have held. Its result counts only then, and so
 * does its exception: that may stem from reads that never were true together.
 *
 * <p>The deadline only keeps a new run from beginning. Each call of a run has a whole one, so that
 * no commit is left in doubt for having begun late.
 */
abstract sealed class TransactCall<T> extends CompoundCall<T> {
  final KvClient client;
  final ReadSource newest;
  final long callNanos;
  private final long deadlineNanos;

  /**
   * How the function has ended a run.
   *
   * @param batch its writes, on the condition of its reads
   */
  record Ending<T>(
      KvTransaction run, KvBatch batch, @Nullable T result, @Nullable Throwable thrown) {
    boolean commits() {
      return thrown == null && !batch.isEmpty();
    }

    /** Whether a conflict sends the next run to a view, where no writer can starve a reader. */
    boolean wantsView() {
      return batch.isEmpty() && run.hasScanned();
    }
  }

  private TransactCall(ClientCore core, long deadlineNanos) {
    super(core, "transact");
    this.client = new KvClient(core, deadlineNanos, ReadMode.LEADER);
    this.newest = new ReadSource.Newest(core, client, deadlineNanos);
    this.callNanos = deadlineNanos;
    this.deadlineNanos = core.deadlineAfter(deadlineNanos);
  }

  static KvTransaction runOn(KvView view) {
    return new KvTransaction(new ReadSource.OfView(view), Map.of());
  }

  final CheckOperation check(KvBatch batch) {
    return Requests.conditions(batch, core.deadlineAfter(callNanos));
  }

  /** Completes on the I/O thread when the next run may begin. */
  final CompletableFuture<Void> pause() {
    int earlier = retry();
    long left = deadlineNanos - core.now();
    if (left <= 0) {
      throw new KvException.DeadlineExceeded(
          "the transaction had a conflict in each of its "
              + (earlier + 1)
              + " runs until its deadline, and changed nothing: read fewer keys that others"
              + " change, or give it more time",
          false,
          null);
    }
    CompletableFuture<Void> over = new CompletableFuture<>();
    core.timers().backOff(earlier, left, () -> over.complete(null));
    return over;
  }

  /** All on the caller's thread. */
  static final class Blocking<T> extends TransactCall<T> {
    private final Function<KvTransaction, T> function;

    Blocking(ClientCore core, long deadlineNanos, Function<KvTransaction, T> function) {
      super(core, deadlineNanos);
      this.function = function;
    }

    @Override
    void begin() {
      Ending<T> ending = runOnce(new KvTransaction(newest, Map.of()));
      while (!holds(ending)) {
        // An interrupt ends the next call of the run.
        pause().join();
        ending =
            ending.wantsView()
                ? new ViewCall.Blocking<>(core, callNanos, view -> runOnce(runOn(view))).await()
                : runOnce(ending.run().again(newest));
      }
      if (ending.thrown() instanceof RuntimeException thrown) {
        throw thrown;
      }
      outcome.complete(ending.result());
    }

    private Ending<T> runOnce(KvTransaction run) {
      T result;
      try {
        result = function.apply(run);
      } catch (RuntimeException thrown) {
        return new Ending<>(run, run.end(), null, thrown);
      }
      return new Ending<>(run, run.end(), result, null);
    }

    /** Commits or confirms a run; false if it had a conflict. */
    private boolean holds(Ending<T> ending) {
      KvTransaction run = ending.run();
      if (ending.thrown() instanceof KvException) {
        return true;
      } else if (ending.commits()) {
        return run.isSettledBy(client.commit(ending.batch()));
      }
      return run.needsCheck()
          ? run.isSettledBy(core.call(check(ending.batch())))
          : run.isConfirmedBy(client.snapshotGet(run.unconfirmed()));
    }
  }

  /** The first run begins on the caller's thread, the others where the client runs callbacks. */
  static final class Async<T> extends TransactCall<T> {
    private final Function<KvTransaction, ? extends CompletionStage<T>> function;

    Async(
        ClientCore core,
        long deadlineNanos,
        Function<KvTransaction, ? extends CompletionStage<T>> function) {
      super(core, deadlineNanos);
      this.function = function;
    }

    @Override
    void begin() {
      settle(runOnce(new KvTransaction(newest, Map.of())));
    }

    private CompletableFuture<Ending<T>> runOnce(KvTransaction run) {
      if (outcome.isDone()) {
        return CompletableFuture.failedFuture(new CancellationException());
      }
      return CompletableFuture.completedFuture(run)
          .thenCompose(function)
          .handle((result, thrown) ->
              new Ending<>(run, run.end(), result, thrown == null ? null : cause(thrown)));
    }

    /** Completes the outcome, or has the function run again. */
    private void settle(CompletableFuture<Ending<T>> finished) {
      var _ =
          finished
              .thenCompose(ending -> holds(ending).thenAccept(held -> goOn(ending, held)))
              .whenComplete((done, failure) -> {
                if (failure != null) {
                  outcome.completeExceptionally(cause(failure));
                }
              });
    }

    /** Commits or confirms a run; false if it had a conflict. */
    private CompletableFuture<Boolean> holds(Ending<T> ending) {
      KvTransaction run = ending.run();
      Throwable thrown = ending.thrown();
      if (outcome.isDone() || thrown instanceof KvException || thrown instanceof Error) {
        return CompletableFuture.completedFuture(true);
      } else if (ending.commits()) {
        return client.async().commit(ending.batch()).thenApply(run::isSettledBy);
      }
      return run.needsCheck()
          ? core.callAsync(check(ending.batch()), core.options().waitForRoom())
              .thenApply(run::isSettledBy)
          : client.async().snapshotGet(run.unconfirmed()).thenApply(run::isConfirmedBy);
    }

    private void goOn(Ending<T> ending, boolean held) {
      if (!held) {
        settle(pause().thenComposeAsync(over -> again(ending), core.callbacks()));
      } else if (ending.thrown() == null) {
        outcome.complete(ending.result());
      } else {
        outcome.completeExceptionally(ending.thrown());
      }
    }

    private CompletableFuture<Ending<T>> again(Ending<T> last) {
      return last.wantsView()
          ? new ViewCall.Async<>(core, callNanos, view -> runOnce(runOn(view))).start()
          : runOnce(last.run().again(newest));
    }

    private static Throwable cause(Throwable failure) {
      Throwable cause = failure.getCause();
      return failure instanceof CompletionException && cause != null ? cause : failure;
    }
  }
}
