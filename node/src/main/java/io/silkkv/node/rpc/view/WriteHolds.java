package io.silkkv.node.rpc.view;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.latency.Stage;
import io.silkkv.node.rpc.call.PendingCall;
import io.silkkv.node.rpc.wait.CallWork;
import io.silkkv.node.rpc.wait.LockWaits;
import io.silkkv.node.runtime.EventLoops;
import io.silkkv.router.Routing;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.PinRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The keys whose writes this node holds back while views open. A hold lives in memory and ends by
 * itself, because no view relies on it for its result.
 *
 * <p>A write yields only to holds that are older than it, so views cannot starve it. A background
 * write, which may have been delayed for long, yields to all. A transaction that may have locks
 * elsewhere is told that the keys are locked, since the view may be waiting for those.
 *
 * <p>Thread-safe. The lock is a leaf.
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

  private record Hold(RangeSet<Slice> keys, long beganNanos, long endNanos) {}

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
    Hold known = holds.get(request.getId());
    RangeSet<Slice> all = known == null ? TreeRangeSet.create() : known.keys();
    all.addAll(keys);
    long began = known == null ? askedNanos - request.getAgeNanos() : known.beganNanos();
    long end = askedNanos + TimeUnit.MILLISECONDS.toNanos(request.getMillis());
    holds.put(request.getId(), new Hold(all, began, end));
    holding = true;
  }

  /** Ends a hold; fine if it has ended. */
  public void free(long id) {
    synchronized (this) {
      holds.remove(id);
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
    synchronized (this) {
      holds.values().removeIf(hold -> now - hold.endNanos() >= 0);
      List<PendingCall> staying = new ArrayList<>();
      waiting.forEach(call -> (yields(call, now) ? staying : going).add(call));
      waiting = staying;
      holding = !holds.isEmpty();
    }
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
    if (LockWaits.patienceNanos(call, now) <= 0) {
      return false;
    }
    long began = LockWaits.beganNanos(call);
    for (Hold hold : holds.values()) {
      if ((began - hold.beganNanos() >= 0 || call.header().getBackground())
          && now - hold.endNanos() < 0
          && call.write().getMutationsList().stream()
              .anyMatch(mutation -> hold.keys().intersects(keys(mutation)))) {
        return true;
      }
    }
    return false;
  }

  private static Range<Slice> keys(Mutation mutation) {
    return mutation.hasDeleteRange()
        ? Ranges.of(mutation.getDeleteRange().getStart(), mutation.getDeleteRange().getEnd())
        : Ranges.ofKey(Routing.key(mutation));
  }
}
