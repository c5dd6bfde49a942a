package io.silkkv.node.serve.rpc;

import io.silkkv.node.cluster.map.LeaderHints;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.net.admission.Admission.Load;
import io.silkkv.node.net.admission.OverloadDetector;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.call.StreamCalls;
import io.silkkv.node.serve.rpc.commit.TransactionPath;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.node.serve.rpc.count.CallWaits;
import io.silkkv.node.serve.rpc.read.EstimatePath;
import io.silkkv.node.serve.rpc.read.GetPath;
import io.silkkv.node.serve.rpc.read.PinPath;
import io.silkkv.node.serve.rpc.read.PinnedGets;
import io.silkkv.node.serve.rpc.read.ScanPath;
import io.silkkv.node.serve.rpc.view.ViewPath;
import io.silkkv.node.serve.rpc.view.WriteHolds;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Admits or sheds every call, and passes it to the path for its kind. Thread-safe. */
final class RequestPath {
  private static final Logger LOG = LoggerFactory.getLogger(RequestPath.class);

  /** When a background call should come back to an overloaded node. */
  private static final long BACKGROUND_RETRY_MILLIS = 1_000;

  private final String nodeId;
  private final ShardMapHolder maps;
  private final LeaderHints leaders;
  private final LongSupplier nanoTime;
  private final CallWaits waits;
  private final Branches branches;
  private final BackgroundCalls background;
  private final OverloadDetector overload;
  private volatile boolean shuttingDown;

  /** Where the kinds of calls go. */
  record Branches(
      GetPath gets,
      ScanPath scans,
      TransactionPath transactions,
      PinnedGets pinnedGets,
      ViewPath views,
      PinPath pins,
      EstimatePath estimates,
      WriteHolds holds) {}

  RequestPath(
      String nodeId,
      ShardMapHolder maps,
      LeaderHints leaders,
      LongSupplier nanoTime,
      CallCounters counters,
      Branches branches,
      BackgroundCalls background) {
    this.nodeId = nodeId;
    this.maps = maps;
    this.leaders = leaders;
    this.nanoTime = nanoTime;
    this.waits = counters.waits();
    this.branches = branches;
    this.background = background;
    this.overload = counters.overload();
  }

  /** Answers the call now or later, exactly once. Does not block. */
  void handle(PendingCall call) {
    if (call.priority().isForeground()) {
      overload.waited(call.socketNanos());
    }
    admit(call, background.arrived(call));
  }

  /** Handles a background call whose delay is over. */
  void start(PendingCall call) {
    admit(call, Load.NONE);
  }

  private void admit(PendingCall call, Load load) {
    long now = nanoTime.getAsLong();
    waits.arrived(call, now);
    if (shuttingDown) {
      call.fail(
          !call.call().hasOpenView() && StreamCalls.view(call.call()).getNodeId().equals(nodeId)
              ? CallErrors.viewLost(nodeId)
              : CallErrors.shuttingDown(nodeId));
    } else if (!maps.usable()) {
      call.fail(CallErrors.mapNotLoaded(nodeId));
    } else {
      switch (call.admission(overload.load(call.hadBacklog(), load), now)) {
        case SERVE -> {
          if (!call.shedIfOver(now)) {
            dispatch(call);
          }
        }
        case DELAY -> background.delay(call);
        case SHED_EXPIRED -> call.shed(Shed.EXPIRED, CallErrors.deadlineAlreadyPassed());
        case SHED_WAITING ->
            call.shed(Shed.WAITING, CallErrors.readTooLate(overload.retryMillis(1, now)));
        case SHED_BACKGROUND ->
            call.shed(
                Shed.BACKGROUND, CallErrors.shed(BACKGROUND_RETRY_MILLIS, "background calls wait"));
      }
    }
  }

  /** Handles the call, or fails it with the refusal if there is one. */
  void handleUnless(@Nullable ErrorDetail refusal, PendingCall call) {
    if (refusal == null) {
      handle(call);
    } else {
      call.fail(refusal);
    }
  }

  ShardMap map() {
    return maps.map();
  }

  /** The node that the replica here follows; null if there is none. */
  @Nullable String otherLeader(long shardId) {
    Shard shard = maps.map().byId(shardId);
    String leader = shard != null && leaders.knows(shard) ? leaders.leaderOf(shard) : null;
    return nodeId.equals(leader) ? null : leader;
  }

  /** From now on every new call is refused. */
  void beginShutdown() {
    shuttingDown = true;
    background.releaseAll();
  }

  /** Like {@link #handle} without its checks: for a retry, and this node's own read of the map. */
  void dispatch(PendingCall call) {
    try {
      serve(call);
    } catch (RuntimeException e) {
      // A fault of one call must not end the stream, and with it the calls of others.
      LOG.error("A call could not be handled: {}", call.call().getCallCase(), e);
      call.fail(CallErrors.internal(call, "a call"));
    }
  }

  private void serve(PendingCall call) {
    if (!branches.holds().lets(call)) {
      return;
    }
    switch (call.call().getCallCase()) {
      case GET -> branches.gets().get(call);
      case BATCH_GET -> {
        if (call.call().getBatchGet().hasView() || call.call().getBatchGet().getOpenView()) {
          branches.pinnedGets().batchGet(call);
        } else {
          branches.gets().batchGet(call);
        }
      }
      case WRITE, COMMIT -> branches.transactions().write(call);
      case SCAN -> branches.scans().page(call);
      case RELEASE_VIEW -> branches.scans().release(call);
      case OPEN_VIEW -> branches.views().open(call);
      case PIN -> branches.pins().step(call);
      case READ_INDEX -> branches.gets().readIndex(call);
      case SNAPSHOT_GET -> branches.pinnedGets().snapshotGet(call);
      case ESTIMATE -> branches.estimates().estimate(call);
      case PART -> branches.transactions().part(call);
      case CALL_NOT_SET ->
          call.fail(
              CallErrors.badField(
                  "call", "the call has no content: set get, batch_get, write or scan"));
    }
  }
}
