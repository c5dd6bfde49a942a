package io.silkkv.node.serve.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.silkkv.node.net.admission.Account;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.node.serve.rpc.view.ViewPath;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A scan with a gRPC stream of its own: page after page, from shard to shard, wherever they are
 * led. The next page is read when the client has taken the last one, so a slow client costs one
 * page of memory. Thread-safe.
 */
final class ScanStream {
  private static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Clocks of a scan.
   *
   * @param now the node's nanosecond clock
   * @param deadline when a page that begins now must be there
   */
  record PageTimes(LongSupplier now, LongSupplier deadline) {}

  private final RequestPath path;
  private final PageTimes times;
  private final ServerCallStreamObserver<ScanPage> out;
  private final int requestBytes;

  /** Whether the view is that of its caller, and outlives the scan. */
  private final boolean borrowsView;

  private final ReplyMemory replies;
  private final CallCounters counters;
  private final CallGuard guard;

  /** What to read next; null while a page is being read, and at the end. */
  @GuardedBy("this")
  private @Nullable ScanRequest next;

  /** The view that is kept for the next page; null when none is. */
  @GuardedBy("this")
  private @Nullable PinnedView view;

  /**
   * @param times asked for each page
   */
  ScanStream(
      RequestPath path,
      PageTimes times,
      ScanRequest request,
      ServerCallStreamObserver<ScanPage> out,
      ReplyMemory replies,
      CallCounters counters,
      CallGuard guard) {
    this.guard = guard;
    this.replies = replies;
    this.path = path;
    this.times = times;
    this.counters = counters;
    this.out = out;
    this.next = request;
    this.borrowsView = request.hasView() || request.getOpenView();
    this.requestBytes = request.getSerializedSize();
  }

  /** Begins; to be called while the call is being set up. */
  void start() {
    // The request stays while the scan waits for its reader.
    Account.Reservation memory = replies.account().open();
    out.setOnCloseHandler(memory::close);
    out.setOnCancelHandler(() -> {
      memory.close();
      cancel();
    });
    if (!memory.tryAdd(requestBytes)) {
      out.onError(KvErrors.toStatus(replies.account().pool().overloaded()));
      return;
    }
    out.setOnReadyHandler(this::readOn);
    readOn();
  }

  private void readOn() {
    ScanRequest request;
    synchronized (this) {
      if (next == null || !out.isReady()) {
        return;
      }
      request = next;
      next = null;
    }
    // Each page is checked, so that a revocation ends the scan.
    StreamCall call = StreamCall.newBuilder().setScan(request).build();
    ErrorDetail refusal = guard.refusal(call);
    path.handleUnless(refusal, new Page(request, guard.bind(call)));
  }

  private void cancel() {
    PinnedView kept;
    synchronized (this) {
      next = null;
      kept = view;
      view = null;
    }
    if (kept != null) {
      path.handle(new Release(kept));
    }
  }

  private void take(ScanRequest request, StreamReply reply) {
    if (reply.hasError()) {
      out.onError(KvErrors.toStatus(reply.getError()));
      return;
    }
    ScanPage page = reply.getScan();
    out.onNext(page);
    if (!page.getMore()) {
      out.onCompleted();
      return;
    }
    ScanRequest rest = rest(request, page);
    synchronized (this) {
      view = page.hasView() && !borrowsView ? page.getView() : null;
      if (!out.isCancelled()) {
        next = rest;
      }
    }
    if (out.isCancelled()) {
      cancel();
    } else {
      readOn();
    }
  }

  /** The request for what follows a page. The shard that the caller named was the first one. */
  private static ScanRequest rest(ScanRequest request, ScanPage page) {
    ScanRequest.Builder rest = ViewPath.rest(request, page);
    rest.getHeaderBuilder().clearShardId().clearEpoch();
    rest.clearView();
    if (page.hasView()) {
      rest.setView(page.getView());
    }
    return rest.build();
  }

  /** Tells the node that keeps a view that it may go. */
  private final class Release extends PendingCall {
    Release(PinnedView kept) {
      super(
          guard.bind(
              StreamCall.newBuilder()
                  .setReleaseView(ReleaseViewRequest.newBuilder().setView(kept))
                  .build()),
          times.now().getAsLong(),
          times.now().getAsLong() + RELEASE_NANOS);
    }

    @Override
    protected void deliver(StreamReply.Builder reply) {
      // When it does not get there, the lease ends the view.
      counters.count(this, guard.caller(), reply);
    }
  }

  /** The read of one page. */
  private final class Page extends PendingCall {
    private final ScanRequest request;

    Page(ScanRequest request, StreamCall bound) {
      super(bound, replies.account(), times.now().getAsLong(), times.deadline().getAsLong(), 0);
      this.request = request;
    }

    @Override
    protected boolean isAbandoned() {
      return out.isCancelled();
    }

    @Override
    protected void deliver(StreamReply.Builder reply) {
      ReplyMemory.Reserved page = replies.reserve(this, reply);
      try {
        take(request, page.reply());
      } finally {
        replies.sent(List.of(page));
      }
    }
  }
}
