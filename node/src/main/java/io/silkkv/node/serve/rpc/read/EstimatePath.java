package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.RangeEstimate;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.net.request.RequestClass;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.view.PinCalls;
import io.silkkv.node.serve.rpc.view.SliceRanges;
import io.silkkv.node.serve.rpc.view.WideEstimate;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.EstimateRequest;
import io.silkkv.v1.EstimateResponse;
import io.silkkv.v1.KeyRange;
import io.silkkv.v1.StreamReply;

/**
 * Estimates what a range holds. A range in several shards goes to {@link WideEstimate}.
 * Thread-safe.
 */
public record EstimatePath(Limits limits, ReadSites reads, CallWork work, PinCalls others) {
  /** Answers the call now or later. */
  public void estimate(PendingCall call) {
    EstimateRequest request = call.call().getEstimate();
    KeyRange range = request.getRange();
    ErrorDetail fault = limits.check(request);
    Shard shard = work.locator().map().find(range.getStart());
    if (fault != null) {
      call.fail(fault);
    } else if (!KeyOrder.isBefore(range.getStart(), range.getEnd())) {
      call.answer(StreamReply.newBuilder().setEstimate(EstimateResponse.getDefaultInstance()));
    } else if (SliceRanges.of(shard).encloses(SliceRanges.of(range))) {
      reads.whenReadable(
          call,
          shard,
          site ->
              work.submit(
                  call,
                  shard.shardId(),
                  RequestClass.DISK_READ,
                  request.getSerializedSize(),
                  () -> read(call, site)));
    } else if (work.admit(call)) {
      WideEstimate.answer(others, call);
    }
  }

  private void read(PendingCall call, ReadSite site) {
    EstimateRequest request = call.call().getEstimate();
    ByteString end = request.getRange().getEnd();
    Slice start = ByteStrings.slice(request.getRange().getStart());
    RangeEstimate found =
        site.replica()
            .engine()
            .estimate(
                start,
                ByteStrings.slice(end.isEmpty() ? Limits.BEHIND_ALL_KEYS : end),
                Math.max(0, request.getParts() - 1));
    if (site.lostBefore(end.isEmpty() ? null : end)) {
      work.locator().moved(call, site.replica().shardId());
      return;
    }
    EstimateResponse.Builder response =
        EstimateResponse.newBuilder().setKeys(found.keys()).setBytes(found.bytes());
    found.cuts().stream()
        .filter(cut -> cut.compareTo(start) > 0)
        .distinct()
        .forEach(cut -> response.addSplitPoints(ByteStrings.byteString(cut)));
    call.answer(StreamReply.newBuilder().setEstimate(response));
  }
}
