package io.silkkv.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.v1.PinnedView;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the view of a snapshot scan alive between two pages. A timer makes a renewal due, and the
 * next entry that the reader takes sends it. So a slow reader keeps its view, and a forgotten scan
 * leaves neither a view nor a timer. With {@link ScanOptions#snapshotUntilClosed} the timer sends
 * it.
 *
 * <p>Thread-safe; the lock is a leaf.
 */
final class ScanLease {
  /** So many that most may fail, and that a reader may pause for nearly a whole lease. */
  private static final int RENEWALS_PER_LEASE = 10;

  /** The longest wait that {@link Timers} take. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Held(PinnedView view, ByteString key, long leaseNanos) {}

  private final ClientCore core;
  private final ScanOptions options;

  /** By the newest page, which may be of the shard after the reader's. */
  @GuardedBy("this")
  private @Nullable Held held;

  /** Whether a renewal is timed, due or in flight; there is one at a time. */
  @GuardedBy("this")
  private boolean renewing;

  /** Numbers the pages, so that one which arrives after the next, or the end, is ignored. */
  @GuardedBy("this")
  private int pages;

  /** Set by the timer, cleared by the reader. */
  private volatile boolean due;

  ScanLease(ClientCore core, ScanOptions options) {
    this.core = core;
    this.options = options;
  }

  /** Keeps the view that a page is going to name. Call it before the page is asked for. */
  void follow(ScanPageOperation page) {
    int number;
    synchronized (this) {
      number = ++pages;
    }
    var _ = page.future().thenAccept(arrived -> hold(number, arrived));
  }

  /** The reader has taken an entry. */
  void used() {
    if (due) {
      due = false;
      renew();
    }
  }

  synchronized void end() {
    pages++;
    held = null;
  }

  private void hold(int number, ScanPageOperation.Page page) {
    PinnedView view = page.view();
    ScanPageOperation.Range rest = page.next();
    synchronized (this) {
      if (number != pages) {
        return;
      }
      held =
          view == null || rest == null || page.leaseMillis() <= 0
              ? null
              : new Held(
                  view,
                  options.isReverse() ? Objects.requireNonNull(rest.end()) : rest.start(),
                  TimeUnit.MILLISECONDS.toNanos(page.leaseMillis()));
      if (renewing) {
        return;
      }
      renewing = true;
    }
    schedule();
  }

  private void schedule() {
    Held kept = heldOrStop();
    if (kept != null) {
      long pause = Math.min(kept.leaseNanos / RENEWALS_PER_LEASE, MAX_PAUSE_NANOS);
      core.timers().after(pause, options.isKeptUntilClosed() ? this::renew : () -> due = true);
    }
  }

  /** Asks for a page of an empty range. A failure is left to the next page to report. */
  private void renew() {
    Held kept = heldOrStop();
    if (kept != null) {
      var renewal =
          new ScanPageOperation(
              ScanOptions.all(),
              new ScanPageOperation.Range(kept.key, kept.key),
              0,
              kept.view,
              core.deadlineAfter(kept.leaseNanos));
      var _ = core.submitOwn(renewal).whenComplete((renewed, failure) -> schedule());
    }
  }

  private synchronized @Nullable Held heldOrStop() {
    renewing = held != null && !core.isClosed();
    return renewing ? held : null;
  }
}
