package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.v1.OpenViewResponse;
import io.silkkv.v1.PinnedView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The view of one run of a function: opened by its first read, and renewed until the run ends.
 * Thread-safe.
 */
final class ViewRun {
  private static final int RENEWALS_PER_LEASE = 10;

  /** The longest wait that {@link Timers} take. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ClientCore core;
  private final long callNanos;

  /** Null until the first read. */
  @GuardedBy("this")
  private @Nullable Opening opening;

  /** Of the run before, until this one has handed it to a node. */
  @GuardedBy("this")
  private @Nullable PinnedView previous;

  private volatile boolean ended;
  private volatile KvException.@Nullable ViewExpired expiry;

  /**
   * @param delivered its outcome, on a thread that may run the application's code
   */
  private record Opening(OpenViewOperation call, CompletableFuture<OpenViewResponse> delivered) {}

  /**
   * @param callNanos the deadline of each call
   */
  ViewRun(ClientCore core, long callNanos, @Nullable PinnedView previous) {
    this.core = core;
    this.callNanos = callNanos;
    this.previous = previous;
  }

  long deadline() {
    return core.deadlineAfter(callNanos);
  }

  /**
   * Makes a read, and waits for it.
   *
   * @param key one of its keys, near which a new view is best kept
   */
  <T> T call(ByteString key, Function<PinnedView, Operation<T>> read) {
    try {
      PinnedView view = core.outcome(open(key, true).call()).getView();
      return core.call(new ViewOperation<>(read.apply(view), view));
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new KvException.Interrupted(false, interrupt);
    } catch (KvException failure) {
      throw noted(failure);
    }
  }

  /** Like {@link #call}, without blocking. */
  <T> CompletableFuture<T> callAsync(ByteString key, Function<PinnedView, Operation<T>> read) {
    boolean waits = core.options().waitForRoom();
    return open(key, waits)
        .delivered()
        .thenApply(OpenViewResponse::getView)
        .thenCompose(view -> core.callAsync(new ViewOperation<>(read.apply(view), view), waits))
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                cause(failure) instanceof KvException known ? noted(known) : failure));
  }

  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  private KvException noted(KvException failure) {
    if (failure instanceof KvException.ViewExpired expired) {
      expiry = expired;
    }
    return failure;
  }

  private synchronized Opening open(ByteString key, boolean waits) {
    if (ended) {
      throw new IllegalStateException("this view has ended: use it only within its function");
    }
    if (opening == null) {
      OpenViewOperation call = new OpenViewOperation(key, previous, deadline());
      opening = new Opening(call, core.callAsync(call, waits));
      previous = null;
      var _ = call.future().thenAccept(this::renewLater);
    }
    return opening;
  }

  private void renewLater(OpenViewResponse opened) {
    long lease = TimeUnit.MILLISECONDS.toNanos(opened.getLeaseMillis());
    core.timers().after(Math.min(lease / RENEWALS_PER_LEASE, MAX_PAUSE_NANOS), () -> renew(opened));
  }

  /** A failure is left to the next read to report. */
  private void renew(OpenViewResponse opened) {
    if (!ended && !core.isClosed()) {
      ByteString any = ByteString.copyFrom(new byte[1]);
      var nothing = new ScanPageOperation.Range(any, any);
      var _ =
          core.submitOwn(
                  new ScanPageOperation(
                      ScanOptions.all(), nothing, 0, opened.getView(), deadline()))
              .whenComplete((renewed, failure) -> renewLater(opened));
    }
  }

  /** Why the run does not count; null while it does. */
  KvException.@Nullable ViewExpired expiry() {
    return expiry;
  }

  /** Ends a run that has expired, and gives its view to the next. */
  synchronized ViewRun again() {
    ended = true;
    OpenViewResponse opened = opening == null ? null : opening.call().future().getNow(null);
    opening = null;
    return new ViewRun(core, callNanos, opened == null ? null : opened.getView());
  }

  /** Ends the run, and lets the node know without waiting for it. Idempotent. */
  synchronized void release() {
    ended = true;
    if (opening != null) {
      var _ = opening.call().future().thenAccept(opened -> release(opened.getView()));
    } else if (previous != null) {
      release(previous);
    }
    opening = null;
    previous = null;
  }

  private void release(PinnedView view) {
    var _ = core.submitOwn(new ReleaseViewOperation(view, ByteString.EMPTY, deadline()));
  }
}
