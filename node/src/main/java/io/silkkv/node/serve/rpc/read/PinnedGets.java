package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.node.net.request.QueuedRequest.Next;
import io.silkkv.node.net.request.RequestClass;
import io.silkkv.node.serve.pin.LeasedView;
import io.silkkv.node.serve.pin.PinnedState;
import io.silkkv.node.serve.pin.PinnedViews;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.call.StreamCalls;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.view.ViewPath;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.node.serve.rpc.wait.OverdueKeyException;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.StreamReply;
import java.util.function.LongUnaryOperator;

/** Batch gets that name a view or open one, and snapshot gets. Thread-safe. */
public record PinnedGets(
    Limits limits,
    ReadSites reads,
    PinnedViews views,
    ViewPath viewPath,
    Forwarder forwarder,
    CallWork work) {

  /**
   * The leader of the first key reads: where one group has all the keys, no pin leaves the node.
   */
  public void snapshotGet(PendingCall call) {
    BatchGetRequest request = call.call().getSnapshotGet();
    ErrorDetail fault =
        request.hasView() || request.getOpenView()
            ? CallErrors.badField("view", "SnapshotGet takes none: use BatchGet")
            : limits.checkSnapshot(request);
    if (fault != null) {
      call.fail(fault);
    } else if (request.getKeysCount() == 0) {
      call.answer(StreamReply.newBuilder().setBatchGet(BatchGetResponse.getDefaultInstance()));
    } else {
      ShardMap map = work.locator().map();
      Shard home = map.find(request.getKeys(0));
      if (!work.locator().fits(call, map, home, request.getKeys(0))) {
        return;
      } else if (reads.leaderHere(home) == null) {
        forwarder.forward(call, home);
      } else {
        viewPath.snapshotGet(call);
      }
    }
  }

  public void batchGet(PendingCall call) {
    BatchGetRequest request = call.call().getBatchGet();
    ErrorDetail fault = limits.checkSnapshot(request);
    if (fault != null) {
      call.fail(fault);
      return;
    }
    if (!request.hasView()) {
      viewPath.openWith(call);
      return;
    }
    if (!forwarder.isHere(request.getView().getNodeId())) {
      forwarder.forwardTo(call, request.getView().getNodeId());
      return;
    }
    LeasedView taken = views.take(request.getView().getId());
    if (taken == null) {
      call.fail(CallErrors.viewExpired(views.leaseMillis()));
    } else if (taken instanceof PinnedState pin && pin.isPart()) {
      work.submit(
          call,
          pin.shard().shardId(),
          RequestClass.DISK_READ,
          request.getSerializedSize(),
          new Values(call, pin));
    } else {
      viewPath.read(call, taken);
    }
  }

  /**
   * The time that a pinned key has left. No key expires within a pin. But one that has expired
   * before a validation ends the pin. If the call tells its view's age, so does a key that was
   * overdue by then, as soon as a new pin would lack it.
   */
  static LongUnaryOperator millisLeft(PendingCall call, PinnedState pin, long nowNanos) {
    Replica replica = pin.replica();
    long age = StreamCalls.view(call.call()).getAgeNanos();
    return expiresAt -> {
      if (pin.mayHaveExpired(expiresAt)) {
        throw new CallRefusedException(CallErrors.viewOutdated());
      }
      if (expiresAt != 0 && age != 0 && replica.isOverdue(expiresAt, nowNanos - age)) {
        try (ReadView present = replica.engine().view()) {
          throw VersionedValue.isOver(expiresAt, present.clock())
              ? new CallRefusedException(CallErrors.viewOutdated())
              : new OverdueKeyException(replica);
        }
      }
      return replica.millisLeft(expiresAt);
    };
  }

  private final class Values implements CallWork.Turns {
    private final PendingCall call;
    private final PinnedState pin;
    private final LongUnaryOperator millisLeft;

    Values(PendingCall call, PinnedState pin) {
      this.call = call;
      this.pin = pin;
      this.millisLeft = millisLeft(call, pin, work.now());
    }

    @Override
    public Next turn() {
      try {
        call.answer(StreamReply.newBuilder().setBatchGet(read()));
      } catch (EngineClosedException replaced) {
        call.fail(CallErrors.viewExpired(views.leaseMillis()));
      }
      return Next.DONE;
    }

    private BatchGetResponse.Builder read() {
      BatchGetResponse.Builder response = BatchGetResponse.newBuilder();
      long bytes = 0;
      for (ByteString key : call.call().getBatchGet().getKeysList()) {
        VersionedValue found = pin.view().get(ByteStrings.slice(key));
        GetResponse.Builder value = GetResponse.newBuilder();
        if (found != null) {
          bytes += found.value().length();
          if (bytes > Limits.REPLY_BYTES) {
            throw new CallRefusedException(CallErrors.replyTooLarge(bytes));
          }
          call.reserveValues(Footprint.ofValue(found.value().length()));
          value
              .setFound(true)
              .setValue(ByteStrings.byteString(found.value()))
              .setVersion(found.version())
              .setMillisLeft(millisLeft.applyAsLong(found.expiresAt()));
        }
        response.addValues(value);
      }
      return response;
    }

    @Override
    public void close() {
      views.giveBack(pin);
    }
  }
}
