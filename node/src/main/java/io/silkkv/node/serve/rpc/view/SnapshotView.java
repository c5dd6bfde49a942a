package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.router.KeyText;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A view of ranges that its caller has named. All of them are valid once it is open, so it never
 * moves, and its reads need not take turns.
 */
final class SnapshotView extends View {
  SnapshotView(PinCalls node, long openedNanos) {
    super(node, openedNanos);
  }

  CompletableFuture<Void> open(Pins pins, RangeSet<Slice> keys) {
    return new ViewOpening(pins, keys, keys, id(), /* strict= */ true)
        .run()
        .thenAccept(this::replace);
  }

  @Override
  CompletableFuture<ScanPage> page(Pins pins, ScanRequest scan) {
    if (!moment().shows(SliceRanges.of(scan))) {
      throw outside("a part of the range from " + KeyText.show(scan.getStart()));
    }
    return pins.page(moment(), scan, 0);
  }

  @Override
  CompletableFuture<BatchGetResponse> values(Pins pins, long named, List<ByteString> keys) {
    for (ByteString key : keys) {
      if (!moment().shows(ByteStrings.slice(key))) {
        throw outside(KeyText.show(key));
      }
    }
    return pins.values(moment(), keys, 0);
  }

  private static CallRefusedException outside(String keys) {
    return new CallRefusedException(
        CallErrors.badField("view", keys + " lies outside of the snapshot: add it to its ranges"));
  }
}
