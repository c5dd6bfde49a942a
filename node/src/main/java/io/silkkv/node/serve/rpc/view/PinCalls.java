package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.platform.EventLoops;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.view.PinnedMoment.Pin;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.PinRequest;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The calls that a node makes for itself to keep and end pins. What does not arrive is left to a
 * lease. Thread-safe.
 *
 * @param route the way into this node's request path
 * @param window how many calls to shards a read has under way. More than a queue holds would always
 *     fail
 */
public record PinCalls(
    Consumer<PendingCall> route,
    Supplier<ShardMap> map,
    EventLoops threads,
    ControlLoop timer,
    int window) {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final ByteString ANY_KEY = ByteString.copyFrom(new byte[1]);

  /** For an admitted call. */
  Pins of(PendingCall whole) {
    return new Pins(this, whole, threads.current());
  }

  long now() {
    return timer.nanoTime().getAsLong();
  }

  CompletableFuture<StreamReply> look(Pin pin, RangeSet<Slice> needed, long timeoutNanos) {
    PinRequest.Look.Builder look =
        PinRequest.Look.newBuilder()
            .setView(pin.view())
            .addAllNeeded(SliceRanges.toWire(needed.subRangeSet(pin.range())));
    return send(
        StreamCall.newBuilder().setPin(PinRequest.newBuilder().setLook(look)), timeoutNanos);
  }

  void release(List<Pin> pins) {
    for (Pin pin : pins) {
      tell(
          StreamCall.newBuilder()
              .setReleaseView(ReleaseViewRequest.newBuilder().setView(pin.view())));
    }
  }

  void renew(Pin pin) {
    tell(
        StreamCall.newBuilder()
            .setScan(
                ScanRequest.newBuilder().setStart(ANY_KEY).setEnd(ANY_KEY).setView(pin.view())));
  }

  void free(String nodeId, long holdId) {
    PinRequest.Free.Builder free = PinRequest.Free.newBuilder().setNodeId(nodeId).setId(holdId);
    tell(StreamCall.newBuilder().setPin(PinRequest.newBuilder().setFree(free)));
  }

  private void tell(StreamCall.Builder call) {
    var _ = send(call, TIMEOUT_NANOS);
  }

  private CompletableFuture<StreamReply> send(StreamCall.Builder call, long timeoutNanos) {
    CompletableFuture<StreamReply> answer = new CompletableFuture<>();
    long now = now();
    route.accept(
        PendingCall.own(
            call.build(), now, now + timeoutNanos, reply -> answer.complete(reply.build())));
    return answer;
  }
}
