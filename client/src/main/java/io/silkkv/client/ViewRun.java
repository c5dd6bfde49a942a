package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.client.OpenViewOperation.Opened;
import io.silkkv.v1.KeyRange;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.PinnedView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The view of one run of a function, or of a snapshot: opened by its first read, and renewed until
 * it is released. Thread-safe.
 */
final class ViewRun {
  private static final int RENEWALS_PER_LEASE = 10;

  /** The longest wait that {@link Timers} take. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ClientCore core;
  private final long callNanos;

  /** Of the run before, whose place this one's view takes. */
  private final @Nullable PinnedView previous;

  /** Null until the first read. If it fails, the next read opens the view. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<PinnedView> opening;

  private volatile boolean ended;
  private volatile KvException.@Nullable ViewExpired expiry;

  /**
   * @param callNanos the deadline of each call
   */
  ViewRun(ClientCore core, long callNanos, @Nullable PinnedView previous) {
    this.core = core;
    this.callNanos = callNanos;
    this.previous = previous;
  }

  ClientCore core() {
    return core;
  }

  long callNanos() {
    return callNanos;
  }

  long deadline() {
    return core.deadlineAfter(callNanos);
  }

  /** Whether a view is ready for all that an earlier run has read. */
  boolean hasPrevious() {
    return previous != null;
  }

  /** Opens it as a snapshot, before any read. */
  CompletableFuture<?> open(List<KeyRange> ranges, Waiting way) {
    OpenViewRequest request = Requests.snapshot(ranges);
    var call = new OpenViewOperation<>(ranges.getFirst().getStart(), request, null, deadline());
    var _ = adopt(call);
    return way.call(core, call);
  }

  /**
   * Makes a read.
   *
   * @param key one of its keys, near which a new view is best kept
   */
  <T> CompletableFuture<T> call(
      ByteString key, Function<PinnedView, Operation<T>> read, Waiting way) {
    OpenViewOperation<T> own = null;
    CompletableFuture<PinnedView> view;
    synchronized (this) {
      if (ended) {
        throw new IllegalStateException(
            "this view has ended: use it only within its function, or until its snapshot is closed");
      }
      view = opening;
      if (view == null || view.isCompletedExceptionally()) {
        OpenViewRequest.Builder request = OpenViewRequest.newBuilder();
        if (previous != null) {
          request.setPrevious(previous);
        }
        Operation<T> first = read.apply(PinnedView.getDefaultInstance());
        own = new OpenViewOperation<>(key, request.build(), first, deadline());
        view = adopt(own);
      }
    }
    if (own != null) {
      return noted(way.call(core, own))
          .thenCompose(opened ->
              opened.first() == null
                  ? readFrom(opened.view(), read, way)
                  : CompletableFuture.completedFuture(opened.first()));
    }
    return view.state() == CompletableFuture.State.SUCCESS
        ? readFrom(view.resultNow(), read, way)
        : way.after(core, view).thenCompose(over -> call(key, read, way));
  }

  private synchronized CompletableFuture<PinnedView> adopt(OpenViewOperation<?> call) {
    opening = call.future().thenApply(Opened::view);
    var _ = call.future().thenAccept(opened -> renewLater(opened.view(), opened.leaseMillis()));
    return opening;
  }

  private <T> CompletableFuture<T> readFrom(
      PinnedView view, Function<PinnedView, Operation<T>> read, Waiting way) {
    return noted(way.call(core, new ViewOperation<>(read.apply(view), view)));
  }

  private <T> CompletableFuture<T> noted(CompletableFuture<T> call) {
    return call.whenComplete((found, failure) -> {
      if (failure != null && Waiting.cause(failure) instanceof KvException.ViewExpired expired) {
        expiry = expired;
      }
    });
  }

  /** Makes the run not count, and returns the reason to throw. */
  KvException.ViewExpired expire(String why) {
    KvException.ViewExpired expired = new KvException.ViewExpired(why);
    expiry = expired;
    return expired;
  }

  private void renewLater(PinnedView view, int leaseMillis) {
    long pause = TimeUnit.MILLISECONDS.toNanos(leaseMillis) / RENEWALS_PER_LEASE;
    core.timers().after(Math.min(pause, MAX_PAUSE_NANOS), () -> renew(view, leaseMillis));
  }

  /** A failure is left to the next read to report. */
  private void renew(PinnedView view, int leaseMillis) {
    if (!ended && !core.isClosed()) {
      ByteString any = ByteString.copyFrom(new byte[1]);
      var nothing = new ScanPageOperation.Range(any, any);
      var _ =
          core.submitOwn(new ScanPageOperation(ScanOptions.all(), nothing, 0, view, deadline()))
              .whenComplete((renewed, failure) -> renewLater(view, leaseMillis));
    }
  }

  /** Why the run does not count; null while it does. */
  KvException.@Nullable ViewExpired expiry() {
    return expiry;
  }

  /** Ends a run that has expired, and gives its view to the next. */
  synchronized ViewRun again() {
    if (ended || opening == null || opening.state() != CompletableFuture.State.SUCCESS) {
      release();
      return new ViewRun(core, callNanos, null);
    }
    ended = true;
    return new ViewRun(core, callNanos, opening.resultNow());
  }

  /** Ends the run, and lets the node know without waiting for it. Idempotent. */
  synchronized void release() {
    if (!ended) {
      ended = true;
      if (opening == null) {
        release(previous);
      } else {
        var _ = opening.whenComplete((view, failure) -> release(view == null ? previous : view));
      }
    }
  }

  private void release(@Nullable PinnedView view) {
    if (view != null) {
      var _ = core.submitOwn(new ReleaseViewOperation(view, ByteString.EMPTY, deadline()));
    }
  }
}
