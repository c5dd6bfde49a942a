package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.node.net.request.QueuedRequest.Next;
import io.silkkv.node.serve.pin.LeasedView;
import io.silkkv.node.serve.pin.PinnedState;
import io.silkkv.node.serve.pin.PinnedViews;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.view.ViewPath;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.ReleaseViewResponse;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamReply;
import java.util.function.LongUnaryOperator;

/** Pages of scans that name a view, which this node or another keeps. Thread-safe. */
record PinnedScans(
    QueuedPage.Shared pages, PinnedViews views, ViewPath viewPath, Forwarder forwarder) {
  void page(PendingCall call, ScanRequest request) {
    PinnedView named = request.getView();
    if (!forwarder.isHere(named.getNodeId())) {
      forwarder.forwardTo(call, named.getNodeId());
      return;
    }
    LeasedView taken = views.take(named.getId());
    if (isEmpty(request)) {
      // This is how a slow reader renews the lease.
      if (taken != null) {
        views.giveBack(taken);
      }
      answerEmpty(call);
    } else if (taken == null) {
      call.fail(CallErrors.viewExpired(views.leaseMillis()));
    } else if (!(taken instanceof PinnedState pin)) {
      viewPath.read(call, taken);
    } else if (isOutside(request, pin.shard())) {
      views.giveBack(pin);
      call.fail(
          CallErrors.badField(
              "view", "the range begins outside of the shard that the view is a state of"));
    } else {
      new PinnedPage(call, pin).submit();
    }
  }

  static boolean isEmpty(ScanRequest request) {
    return !KeyOrder.isBefore(request.getStart(), request.getEnd());
  }

  static void answerEmpty(PendingCall call) {
    call.answer(StreamReply.newBuilder().setScan(ScanPage.getDefaultInstance()));
  }

  private static boolean isOutside(ScanRequest request, Shard shard) {
    if (request.getReverse()) {
      ByteString end = shard.end();
      boolean beyond =
          end != null
              && (request.getEnd().isEmpty() || KeyOrder.compare(request.getEnd(), end) > 0);
      return beyond || !KeyOrder.isBefore(shard.start(), request.getEnd());
    }
    return KeyOrder.compare(request.getStart(), shard.start()) < 0
        || !KeyOrder.isBefore(request.getStart(), shard.end());
  }

  void release(PendingCall call) {
    PinnedView named = call.call().getReleaseView().getView();
    if (!forwarder.isHere(named.getNodeId())) {
      forwarder.forwardTo(call, named.getNodeId());
      return;
    }
    views.release(named.getId());
    call.answer(StreamReply.newBuilder().setReleaseView(ReleaseViewResponse.getDefaultInstance()));
  }

  /** A further page of a view. */
  private final class PinnedPage extends PageOfView {
    private final PinnedState taken;
    private final LongUnaryOperator millisLeft;
    private boolean begun;

    PinnedPage(PendingCall call, PinnedState taken) {
      // A caller whose page failed may come back for it.
      super(call, pages, views, forwarder.nodeId(), true);
      this.taken = taken;
      this.millisLeft = PinnedGets.millisLeft(call, taken, pages.work().now());
    }

    @Override
    long shardId() {
      return taken.shard().shardId();
    }

    @Override
    PageRead begin() {
      begun = true;
      return begin(taken, millisLeft);
    }

    @Override
    public Next turn() {
      try {
        return super.turn();
      } catch (EngineClosedException replaced) {
        // Another state took the place of this replica's, or the node stops.
        views.release(taken.id());
        call.fail(CallErrors.viewExpired(views.leaseMillis()));
        return Next.DONE;
      }
    }

    @Override
    public void close() {
      if (begun) {
        super.close();
      } else {
        begun = true;
        views.giveBack(taken);
      }
    }
  }
}
