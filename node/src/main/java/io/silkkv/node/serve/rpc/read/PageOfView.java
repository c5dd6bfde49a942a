package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.node.serve.pin.PinnedState;
import io.silkkv.node.serve.pin.PinnedViews;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.StreamReply;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** A page of a view that other pages may follow. */
abstract class PageOfView extends QueuedPage {
  private final PinnedViews views;
  private final String nodeId;
  private @Nullable PinnedState pin;

  /** Whether the view stays when this page ends, however it does. */
  private boolean keep;

  PageOfView(PendingCall call, Shared node, PinnedViews views, String nodeId, boolean keep) {
    super(call, node);
    this.views = views;
    this.nodeId = nodeId;
    this.keep = keep;
  }

  final PageRead begin(PinnedState taken, LongUnaryOperator millisLeft) {
    pin = taken;
    return open(taken.replica(), taken.shard(), taken.view(), this::leave, millisLeft);
  }

  private void leave() {
    PinnedState taken = pin;
    pin = null;
    if (taken == null) {
      return;
    }
    if (keep) {
      views.giveBack(taken);
    } else {
      views.end(taken);
    }
  }

  @Override
  final void answer(ScanPage page) {
    PinnedState taken = pin;
    if (taken == null || taken.isPart() || !page.getMore() || leaves(page, taken.shard())) {
      keep = taken != null && taken.isPart();
      close();
      call.answer(StreamReply.newBuilder().setScan(page));
      return;
    }
    // A caller that was told something else does not learn of a view that is new.
    keep |= !call.isAnswered();
    close();
    call.answer(
        StreamReply.newBuilder()
            .setScan(
                page.toBuilder()
                    .setView(PinnedView.newBuilder().setNodeId(nodeId).setId(taken.id()))
                    .setLeaseMillis((int) views.leaseMillis())));
  }

  /** Whether what follows lies in another shard. */
  private boolean leaves(ScanPage page, Shard shard) {
    ByteString next = page.getResumeKey();
    return call.call().getScan().getReverse()
        ? !KeyOrder.isBefore(shard.start(), next)
        : !KeyOrder.isBefore(next, shard.end());
  }
}
