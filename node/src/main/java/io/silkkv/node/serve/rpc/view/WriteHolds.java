package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.platform.EventLoops;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.node.serve.rpc.wait.LockWaits;
import io.silkkv.raftsm.expiry.ClockPauses;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.PinRequest;
import io.silkkv.v1.WriteRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The keys whose writes this node holds back while views open. A hold lives in memory and ends by
 * itself, because no view relies on it for its result.
 *
 * <p>A hold may also keep a shard's TTL clock still. Then it covers all writes of that shard that
 * may carry a timestamp.
 *
 * <p>A write yields only to holds that are older than it, so views cannot starve it. A background
 * write, which may have been delayed for long, yields to all. A transaction that may have locks
 * elsewhere is told that the keys are locked, since the view may be waiting for those.
 *
 * <p>Thread-safe. Under its lock it takes only the monitor of {@link ClockPauses}.
 */
public final class WriteHolds {
  private final CallWork work;
  private final EventLoops threads;
  private final Consumer<PendingCall> route;
  private final Consumer<PendingCall> locked;

  @GuardedBy("this")
  private final Map<Long, Hold> holds = new HashMap<>();

  /** Admitted calls, so the limits on those bound it. */
  @GuardedBy("this")
  private List<PendingCall> waiting = new ArrayList<>();

  /** Whether there is a hold. Written under the lock. */
  private volatile boolean holding;

  /**
   * @param timed the keys of the shards whose clocks stand still
   */
  private record Hold(
      long id,
      RangeSet<Slice> keys,
      RangeSet<Slice> timed,
      Set<ClockPauses> clocks,
      long beganNanos,
      long endNanos) {
    static Hold since(long id, long beganNanos) {
      return new Hold(
          id,
          TreeRangeSet.create(),
          TreeRangeSet.create(),
          new LinkedHashSet<>(),
          beganNanos,
          beganNanos);
    }

    Hold until(long nanos) {
      return new Hold(id, keys, timed, clocks, beganNanos, nanos);
    }

    boolean covers(PendingCall call) {
      WriteRequest write = call.write();
      return write.getMutationsList().stream().map(WriteHolds::keys).anyMatch(keys::intersects)
          || (!timed.isEmpty()
              && mayCarryTime(call)
              && Routing.keys(write).map(ByteStrings::slice).anyMatch(timed::contains));
    }

    void resumeClocks() {
      clocks.forEach(clock -> clock.resume(id));
    }
  }

  /**
   * @param route takes a write on that has waited
   * @param locked tells the step of a transaction that its keys are locked
   */
  public WriteHolds(
      CallWork work,
      EventLoops threads,
      Consumer<PendingCall> route,
      Consumer<PendingCall> locked) {
    this.locked = locked;
    this.threads = threads;
    this.work = work;
    this.route = route;
  }

  /** Holds further keys, and renews the hold. */
  public synchronized void hold(PinRequest.Hold request, RangeSet<Slice> keys, long askedNanos) {
    renewed(request, askedNanos).keys().addAll(keys);
  }

  /** Keeps the TTL clock of a shard still for as long as the hold lasts, and renews that. */
  public synchronized void holdClock(
      PinRequest.Hold request, Shard shard, ClockPauses clock, long askedNanos) {
    Hold hold = renewed(request, askedNanos);
    hold.timed().add(SliceRanges.of(shard));
    hold.clocks().add(clock);
    clock.pause(hold.id(), hold.beganNanos());
  }

  @GuardedBy("this")
  private Hold renewed(PinRequest.Hold request, long askedNanos) {
    Hold hold =
        holds
            .computeIfAbsent(
                request.getId(), id -> Hold.since(id, askedNanos - request.getAgeNanos()))
            .until(askedNanos + TimeUnit.MILLISECONDS.toNanos(request.getMillis()));
    holds.put(hold.id(), hold);
    holding = true;
    return hold;
  }

  /** Ends a hold; fine if it has ended. */
  public void free(long id) {
    synchronized (this) {
      holds.computeIfPresent(id, (same, hold) -> hold.until(work.now()));
    }
    tick();
  }

  /** Ends the holds whose time is over, and the waits that would last too long. Call it often. */
  public void tick() {
    if (!holding) {
      return;
    }
    long now = work.now();
    List<PendingCall> going = new ArrayList<>();
    List<Hold> ended;
    synchronized (this) {
      ended = holds.values().stream().filter(hold -> now - hold.endNanos() >= 0).toList();
      holds.values().removeAll(ended);
      List<PendingCall> staying = new ArrayList<>();
      waiting.forEach(call -> (yields(call, now) ? staying : going).add(call));
      waiting = staying;
      holding = !holds.isEmpty();
    }
    ended.forEach(Hold::resumeClocks);
    if (!going.isEmpty()) {
      threads.current().execute(() -> going.forEach(this::goOn));
    }
  }

  private void goOn(PendingCall call) {
    work.enter(call, Stage.OTHER);
    if (work.isAwaited(call)) {
      route.accept(call);
    }
    call.letGo();
  }

  /** Whether a call may go on now. If not, it is answered, or routed again later. */
  public boolean lets(PendingCall call) {
    if (!holding || !call.isWrite() || !yields(call, work.now())) {
      return true;
    }
    PartRequest part = call.call().getPart();
    if (call.call().hasPart() && (!part.getWait() || part.getHoldsLocks())) {
      locked.accept(call);
    } else if (work.admit(call) && call.hold()) {
      work.enter(call, Stage.LOCK);
      if (!waits(call)) {
        work.enter(call, Stage.OTHER);
        call.letGo();
        return true;
      }
    }
    return false;
  }

  /** False if its holds have ended meanwhile. */
  private synchronized boolean waits(PendingCall call) {
    return yields(call, work.now()) && waiting.add(call);
  }

  private synchronized boolean yields(PendingCall call, long now) {
    if (LockWaits.waitBudgetNanos(call, now) <= 0) {
      return false;
    }
    long began = LockWaits.beganNanos(call);
    for (Hold hold : holds.values()) {
      if ((began - hold.beganNanos() >= 0 || call.header().getBackground())
          && now - hold.endNanos() < 0
          && hold.covers(call)) {
        return true;
      }
    }
    return false;
  }

  /** Only plain puts and deletes within one shard never get a timestamp. */
  private static boolean mayCarryTime(PendingCall call) {
    return call.call().hasPart()
        || call.write().getConditionsCount() > 0
        || !call.write().getMutationsList().stream()
            .allMatch(change -> change.hasPut() || change.hasDelete() || change.hasDeleteRange());
  }

  private static Range<Slice> keys(Mutation mutation) {
    return mutation.hasDeleteRange()
        ? SliceRanges.of(mutation.getDeleteRange().getStart(), mutation.getDeleteRange().getEnd())
        : SliceRanges.ofKey(Routing.key(mutation));
  }
}
