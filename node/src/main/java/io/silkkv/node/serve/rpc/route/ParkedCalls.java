package io.silkkv.node.serve.rpc.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.InFlight;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.v1.ErrorDetail;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Parks calls whose shard is between two leaders or owners, and routes them again, in order, when
 * one has changed. That lasts less than a client's backoff, and is no reason to fail a caller
 * without retries. {@link InFlight} bounds the calls that wait. Thread-safe; the lock is a leaf.
 */
public final class ParkedCalls {
  /** From a call's arrival. After that, its caller may be better off at another node. */
  private static final long MAX_PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Likewise, where an election is due. It outlasts the promises to a leader with a lease. */
  private static final long MAX_ELECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /** A refusal must beat the deadline, which would leave the outcome of a write unknown. */
  private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Between polls, for what no event tells: the end of a wait, or the time for a probe. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** More for each call of the last poll, so that thousands do not keep an event loop busy. */
  private static final long POLL_NANOS_PER_CALL = TimeUnit.MICROSECONDS.toNanos(20);

  private record Parked(PendingCall call, ErrorDetail refusal) {}

  private final InFlight inFlight;
  private final ScheduledExecutorService loops;
  private final LongSupplier nanoTime;
  private final Consumer<PendingCall> route;
  private volatile Runnable whenWoken = () -> {};

  @GuardedBy("this")
  private List<Parked> parked = new ArrayList<>();

  /** Whether the parked calls are about to be routed. */
  @GuardedBy("this")
  private boolean woken;

  /** Whether a poll is to come. One timer serves all calls. */
  @GuardedBy("this")
  private boolean polling;

  @GuardedBy("this")
  private long changedNanos;

  @GuardedBy("this")
  private long pollNanos = POLL_NANOS;

  public ParkedCalls(
      InFlight inFlight,
      ScheduledExecutorService loops,
      LongSupplier nanoTime,
      Consumer<PendingCall> route) {
    this.inFlight = inFlight;
    this.loops = loops;
    this.nanoTime = nanoTime;
    this.route = route;
    this.changedNanos = nanoTime.getAsLong();
  }

  /**
   * Takes a call that has changed nothing.
   *
   * @param stage what it waits for
   * @param refusal its answer when it has waited long enough
   */
  void retry(PendingCall call, Stage stage, ErrorDetail refusal) {
    retryWithin(MAX_PARK_NANOS, call, stage, refusal);
  }

  /** Like {@link #retry}, for a call that no other node could serve before an election ends. */
  void retryAfterElection(PendingCall call, ErrorDetail refusal) {
    retryWithin(MAX_ELECTION_NANOS, call, Stage.LEADER, refusal);
  }

  private void retryWithin(long limitNanos, PendingCall call, Stage stage, ErrorDetail refusal) {
    long now = nanoTime.getAsLong();
    if ((call.retries() > 0 && now - call.arrivalNanos() > limitNanos)
        || call.deadlineNanos() - now < MARGIN_NANOS + POLL_NANOS) {
      call.fail(refusal);
    } else {
      retryUntilDeadline(call, stage, refusal);
    }
  }

  /**
   * Takes a read that no other node could answer sooner. It needs no margin, since a read that
   * meets its deadline leaves nothing unknown.
   *
   * @param refusal its answer when the node stops
   */
  void retryUntilDeadline(PendingCall call, Stage stage, ErrorDetail refusal) {
    if (inFlight.admit(call) && call.hold()) {
      call.timeline().enter(stage, nanoTime.getAsLong());
      park(new Parked(call, refusal));
    }
  }

  /** From now on this is told of each {@link #wake}; it must not wait. */
  void onWake(Runnable listener) {
    whenWoken = listener;
  }

  /**
   * A leader, a pulse, a shard set, the map or a shard's logged time has changed. Returns at once.
   */
  public void wake() {
    whenWoken.run();
    synchronized (this) {
      changedNanos = nanoTime.getAsLong();
      if (woken || parked.isEmpty()) {
        return;
      }
      woken = true;
    }
    schedule(this::resume, 0);
  }

  private void park(Parked next) {
    boolean atOnce;
    boolean poll;
    long pause;
    synchronized (this) {
      parked.add(next);
      // What it waits for may have happened while it was being refused.
      atOnce = !woken && changedNanos - next.call().routedNanos() > 0;
      woken |= atOnce;
      poll = !woken && !polling;
      polling |= poll;
      pause = pollNanos;
    }
    if (atOnce) {
      schedule(this::resume, 0);
    } else if (poll) {
      schedule(this::poll, pause);
    }
  }

  private void poll() {
    synchronized (this) {
      polling = false;
    }
    resume();
  }

  private void schedule(Runnable task, long nanos) {
    try {
      var _ = loops.schedule(task, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopping) {
      for (Parked each : take()) {
        each.call().letGo();
        each.call().fail(each.refusal());
      }
    }
  }

  private void resume() {
    for (Parked each : take()) {
      PendingCall call = each.call();
      if (!call.isAnswered()) {
        long now = nanoTime.getAsLong();
        call.startOver(now);
        call.timeline().enter(Stage.OTHER, now);
        route.accept(call);
      }
      call.letGo();
    }
  }

  private synchronized List<Parked> take() {
    List<Parked> taken = parked;
    parked = new ArrayList<>();
    woken = false;
    pollNanos = POLL_NANOS + taken.size() * POLL_NANOS_PER_CALL;
    return taken;
  }
}
