package io.silkkv.client;

import io.silkkv.v1.PinnedView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The position of a scan between two pages, with the view that a node keeps for it. Not
 * thread-safe.
 */
final class ScanPosition {
  private final ClientCore core;
  private final ScanOptions options;
  private final ReadMode readMode;
  private final long deadlineNanos;
  private final ScanLease lease;

  private ScanPageOperation.@Nullable Range rest;
  private long left;

  /** Kept by a node for the next page. */
  private @Nullable PinnedView view;

  ScanPosition(ClientCore core, ScanOptions options, ReadMode readMode, long deadlineNanos) {
    this.core = core;
    this.options = options;
    this.readMode = readMode;
    this.deadlineNanos = deadlineNanos;
    this.lease = new ScanLease(core, options);
    this.rest = ScanPageOperation.nonEmpty(options.start(), options.end());
    this.left = options.limit() == 0 ? Long.MAX_VALUE : options.limit();
  }

  boolean isAtEnd() {
    return rest == null;
  }

  /** Keys of the pages so far. */
  long passed() {
    return (options.limit() == 0 ? Long.MAX_VALUE : options.limit()) - left;
  }

  /** The call for the next page, not yet started. */
  ScanPageOperation nextPage() {
    ScanPageOperation page =
        new ScanPageOperation(
            options,
            Objects.requireNonNull(rest),
            options.limit() == 0 ? 0 : left,
            view,
            core.deadlineAfter(deadlineNanos));
    page.reading(readMode);
    if (options.isSnapshot()) {
      lease.follow(page);
    }
    return page;
  }

  /** The reader has taken an entry, so it still wants its snapshot. */
  void entryTaken() {
    lease.used();
  }

  /** Moves behind a page, and returns its entries. */
  List<KvEntry> pass(ScanPageOperation.Page page) {
    left -= page.keys();
    rest = left > 0 ? page.next() : null;
    view = page.view();
    if (rest == null) {
      // A node that does not know that the limit is reached may keep the view.
      abandon(null);
    }
    return page.entries();
  }

  /**
   * Ends the scan. Idempotent.
   *
   * @param ahead the next page, if it was asked for
   */
  void abandon(@Nullable ScanPageOperation ahead) {
    lease.end();
    PinnedView kept = view;
    rest = null;
    view = null;
    if (ahead == null) {
      release(kept);
    } else if (options.isSnapshot()) {
      // Its reply says what the node keeps.
      var _ =
          ahead
              .future()
              .whenComplete((last, failure) -> release(last == null ? kept : last.view()));
    } else {
      ahead.future().cancel(false);
    }
  }

  /** Without waiting; when it does not get there, the lease ends the view. */
  private void release(@Nullable PinnedView kept) {
    if (kept != null) {
      var _ =
          core.submit(
              new ReleaseViewOperation(kept, options.start(), core.deadlineAfter(deadlineNanos)));
    }
  }
}
