package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.RangeSet;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.pin.LeasedView;
import io.silkkv.node.serve.pin.PinnedViews;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.call.StreamCalls;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.OpenViewResponse;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the views that this node coordinates, and answers their reads. A caller knows one id; the
 * pins of the shards are this node's business. Thread-safe.
 */
public record ViewPath(
    Limits limits, PinnedViews views, PinCalls calls, Forwarder forwarder, CallWork work) {
  private static final Logger LOG = LoggerFactory.getLogger(ViewPath.class);
  private static final int RETRY_MILLIS = 20;

  /** The request for what follows a page that has more. */
  public static ScanRequest.Builder rest(ScanRequest request, ScanPage page) {
    ScanRequest.Builder rest = request.toBuilder();
    if (request.getReverse()) {
      rest.setEnd(page.getResumeKey());
    } else {
      rest.setStart(page.getResumeKey());
    }
    if (request.getLimit() != 0) {
      rest.setLimit(request.getLimit() - page.getEntriesCount() - page.getCount());
    }
    return rest;
  }

  /** Opens a snapshot, or a view for a function or for its next run. */
  public void open(PendingCall call) {
    OpenViewRequest request = call.call().getOpenView();
    if (request.getRangesCount() > 0) {
      openSnapshot(call, request);
      return;
    }
    PinnedView previous = request.getPrevious();
    String keeper = previous.getNodeId();
    if (!forwarder.isHere(keeper)
        && call.header().getHops() == 0
        && calls.map().get().findNode(keeper) != null) {
      forwarder.forwardTo(call, keeper);
      return;
    }
    LeasedView kept = forwarder.isHere(keeper) ? views.take(previous.getId()) : null;
    if (kept instanceof GrowingView view) {
      serve(
          call, view, pins -> view.nextRun(pins, () -> views.rename(view)).thenApply(this::opened));
      return;
    } else if (kept != null) {
      views.giveBack(kept);
    }
    GrowingView view = growing(call);
    if (keeps(call, view)) {
      views.giveBack(view);
      call.answer(opened(view.id()));
    }
  }

  private GrowingView growing(PendingCall call) {
    return new GrowingView(calls, call.arrivalNanos(), new ViewScope(views.count()));
  }

  private void openSnapshot(PendingCall call, OpenViewRequest request) {
    ErrorDetail fault =
        request.hasPrevious()
            ? CallErrors.badField("previous", "a snapshot has none: give either it or ranges")
            : limits.check(request);
    if (fault != null) {
      call.fail(fault);
      return;
    }
    SnapshotView view = new SnapshotView(calls, call.arrivalNanos());
    RangeSet<Slice> keys = SliceRanges.fromWire(request.getRangesList());
    begin(call, view, pins -> view.open(pins, keys).thenApply(moment -> opened(view.id())));
  }

  /** Opens a view for a function, and answers its first batch get or page. */
  public void openWith(PendingCall call) {
    GrowingView view = growing(call);
    begin(call, view, pins -> first(call.call(), pins, view));
  }

  private CompletableFuture<StreamReply.Builder> first(
      StreamCall read, Pins pins, GrowingView view) {
    PinnedView named = name(view.id());
    int lease = (int) views.leaseMillis();
    if (!read.hasScan()) {
      return view.values(pins, view.id(), read.getBatchGet().getKeysList())
          .thenApply(found -> found.toBuilder().setView(named).setLeaseMillis(lease))
          .thenApply(StreamReply.newBuilder()::setBatchGet);
    }
    ScanRequest scan = read.getScan().toBuilder().setView(named).build();
    return (SliceRanges.of(scan).isEmpty()
            ? CompletableFuture.completedFuture(ScanPage.getDefaultInstance())
            : view.page(pins, scan))
        .thenApply(page -> page.toBuilder().setView(named).setLeaseMillis(lease))
        .thenApply(StreamReply.newBuilder()::setScan);
  }

  /** Answers from a view that ends with the call. */
  public void snapshotGet(PendingCall call) {
    GrowingView view = growing(call);
    begin(
        call,
        view,
        pins ->
            view.values(pins, view.id(), call.call().getSnapshotGet().getKeysList())
                .whenComplete((found, failure) -> views.release(view.id()))
                .thenApply(StreamReply.newBuilder()::setBatchGet));
  }

  private StreamReply.Builder opened(long id) {
    return StreamReply.newBuilder()
        .setOpenView(
            OpenViewResponse.newBuilder()
                .setView(name(id))
                .setLeaseMillis((int) views.leaseMillis()));
  }

  /** Answers the first page of a snapshot scan for which one pin of one shard will not do. */
  public void beginScan(PendingCall call) {
    ScanView view = new ScanView(calls, call.arrivalNanos());
    begin(
        call,
        view,
        pins -> view.firstPage(pins, call.call().getScan()).thenApply(page -> reply(view, page)));
  }

  /**
   * Answers the call that opens a view. If it fails, nobody has learnt the id, and the view ends.
   */
  private void begin(
      PendingCall call, View view, Function<Pins, CompletableFuture<StreamReply.Builder>> read) {
    if (keeps(call, view)) {
      serve(
          call,
          view,
          pins ->
              CompletableFuture.completedFuture(pins)
                  .thenCompose(read)
                  .whenComplete((reply, failure) -> {
                    if (failure != null || call.isAnswered()) {
                      views.release(view.id());
                    }
                  }));
    }
  }

  private boolean keeps(PendingCall call, View view) {
    boolean kept = views.keep(view, call.owner(), call.header().getUser());
    if (!kept) {
      call.fail(CallErrors.tooManyViews());
    }
    return kept;
  }

  /** Answers a batch get, or a scan that is not empty, from a view that the caller has taken. */
  public void read(PendingCall call, LeasedView taken) {
    if (taken instanceof View view && call.call().hasScan()) {
      serve(
          call,
          view,
          pins -> view.page(pins, call.call().getScan()).thenApply(page -> reply(view, page)));
    } else if (taken instanceof View view) {
      var request = call.call().getBatchGet();
      serve(
          call,
          view,
          pins ->
              view.values(pins, request.getView().getId(), request.getKeysList())
                  .thenApply(StreamReply.newBuilder()::setBatchGet));
    } else {
      views.giveBack(taken);
      call.fail(
          CallErrors.badField("view", "it is that of a snapshot scan; get one from OpenView"));
    }
  }

  private StreamReply.Builder reply(View view, ScanPage page) {
    ScanPage.Builder reply = page.toBuilder();
    if (page.getMore()) {
      reply.setView(name(view.id())).setLeaseMillis((int) views.leaseMillis());
    } else if (view instanceof ScanView) {
      views.release(view.id());
    }
    return StreamReply.newBuilder().setScan(reply);
  }

  private PinnedView name(long id) {
    return PinnedView.newBuilder().setNodeId(forwarder.nodeId()).setId(id).build();
  }

  /** Answers the call, and gives its view back. */
  private void serve(
      PendingCall call, View taken, Function<Pins, CompletableFuture<StreamReply.Builder>> read) {
    if (!work.admit(call) || !call.hold()) {
      if (taken.id() != StreamCalls.view(call.call()).getId()) {
        views.release(taken.id());
      }
      views.giveBack(taken);
      return;
    }
    Pins pins = calls.of(call);
    var _ =
        CompletableFuture.completedFuture(pins)
            .thenComposeAsync(read, pins.loop())
            .whenComplete((reply, failure) -> {
              views.giveBack(taken);
              if (failure == null) {
                call.answer(reply);
              } else {
                call.fail(error(call, CallErrors.unwrap(failure)));
              }
              call.letGo();
            });
  }

  /** What another node says of itself would make a client avoid this one, or route wrongly. */
  static ErrorDetail error(PendingCall call, Throwable failure) {
    if (!(failure instanceof CallRefusedException refused)) {
      LOG.warn("A view failed", failure);
      return CallErrors.internal(call, "a view");
    }
    ErrorDetail error = refused.error();
    return switch (error.getReason()) {
      case NOT_LEADER, SHUTTING_DOWN, UNAVAILABLE, TOO_MANY_HOPS ->
          KvErrors.retryLater(Reason.NO_LEADER, RETRY_MILLIS, error.getMessage());
      // A snapshot get has no function to run again, so it is simply sent again.
      case VIEW_EXPIRED ->
          call.call().hasSnapshotGet()
              ? KvErrors.retryLater(Reason.CONFLICT, RETRY_MILLIS, error.getMessage())
              : error;
      default -> error;
    };
  }
}
