package io.silkkv.client;

import java.util.Map;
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
  final RunSource newest;
  private final long callNanos;
  private final long deadlineNanos;

  private TransactCall(ClientCore core, long deadlineNanos) {
    super(core, "transact");
    this.client = new KvClient(core, deadlineNanos, ReadMode.LEADER);
    this.newest = new RunSource.Newest(core, client, deadlineNanos);
    this.callNanos = deadlineNanos;
    this.deadlineNanos = core.deadlineAfter(deadlineNanos);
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
          "the transaction met a conflict in each of its "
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
      for (var run = new KvTransaction(newest, Map.of()); !settles(run); run = run.again()) {
        // An interrupt ends the next call of the run.
        pause().join();
      }
    }

    private boolean settles(KvTransaction run) {
      T result;
      try {
        result = function.apply(run);
      } catch (RuntimeException thrown) {
        KvBatch batch = run.end();
        if (thrown instanceof KvException || isConfirmed(run, batch)) {
          throw thrown;
        }
        return false;
      }
      KvBatch batch = run.end();
      return (batch.isEmpty() ? isConfirmed(run, batch) : run.isSettledBy(client.commit(batch)))
          && outcome.complete(result);
    }

    private boolean isConfirmed(KvTransaction run, KvBatch batch) {
      return run.needsCheck()
          ? run.isSettledBy(core.call(check(batch)))
          : run.isConfirmedBy(client.snapshotGet(run.unconfirmed()));
    }
  }

  /** The first run begins on the caller's thread, the others where the client runs callbacks. */
  static final class Async<T> extends TransactCall<T> {
    private final Function<KvTransaction, ? extends CompletionStage<T>> function;

    private record Ending<T>(T result, @Nullable Throwable thrown) {}

    Async(
        ClientCore core,
        long deadlineNanos,
        Function<KvTransaction, ? extends CompletionStage<T>> function) {
      super(core, deadlineNanos);
      this.function = function;
    }

    @Override
    void begin() {
      attempt(new KvTransaction(newest, Map.of()));
    }

    private void attempt(KvTransaction run) {
      if (outcome.isDone()) {
        return;
      }
      var unused =
          CompletableFuture.completedFuture(run)
              .thenCompose(function)
              .handle(
                  (result, thrown) -> new Ending<>(result, thrown == null ? null : cause(thrown)))
              .thenCompose(ending -> settle(run, ending.result(), ending.thrown()))
              .thenAccept(settled -> goOn(run))
              .whenComplete(
                  (done, failure) -> {
                    if (failure != null) {
                      outcome.completeExceptionally(cause(failure));
                    }
                  });
    }

    /** Completes the outcome, unless the run met a conflict. */
    private CompletableFuture<Boolean> settle(
        KvTransaction run, T result, @Nullable Throwable thrown) {
      KvBatch batch = run.end();
      if (outcome.isDone()) {
        return CompletableFuture.completedFuture(true);
      }
      if (thrown instanceof KvException || thrown instanceof Error) {
        return CompletableFuture.failedFuture(thrown);
      }
      CompletableFuture<Boolean> held =
          thrown != null || batch.isEmpty()
              ? confirm(run, batch)
              : client.async().commit(batch).thenApply(run::isSettledBy);
      return held.thenApply(
          yes ->
              yes
                  && (thrown == null
                      ? outcome.complete(result)
                      : outcome.completeExceptionally(thrown)));
    }

    private CompletableFuture<Boolean> confirm(KvTransaction run, KvBatch batch) {
      return run.needsCheck()
          ? core.callAsync(check(batch), core.options().waitForRoom()).thenApply(run::isSettledBy)
          : client.async().snapshotGet(run.unconfirmed()).thenApply(run::isConfirmedBy);
    }

    private void goOn(KvTransaction run) {
      if (!outcome.isDone()) {
        var unused = pause().thenRunAsync(() -> attempt(run.again()), core.callbacks());
      }
    }

    private static Throwable cause(Throwable failure) {
      Throwable cause = failure.getCause();
      return failure instanceof CompletionException && cause != null ? cause : failure;
    }
  }
}
