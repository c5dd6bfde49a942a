package io.silkkv.node.rpc;

import io.silkkv.node.latency.Stage;
import io.silkkv.v1.ErrorDetail;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Routes calls again whose shard is between two owners. That lasts milliseconds: less than a
 * client's backoff, and no reason to fail a caller without retries. {@link InFlight} bounds the
 * calls that wait. Thread-safe.
 */
final class Retries {
  /** From a call's arrival. After that, its caller may be better off at another node. */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A refusal must beat the deadline, which would leave the outcome of a write unknown. */
  private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Each pause is so much longer than the one before. */
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final InFlight inFlight;
  private final ScheduledExecutorService loops;
  private final LongSupplier nanoTime;
  private final Consumer<PendingCall> route;

  Retries(
      InFlight inFlight,
      ScheduledExecutorService loops,
      LongSupplier nanoTime,
      Consumer<PendingCall> route) {
    this.inFlight = inFlight;
    this.loops = loops;
    this.nanoTime = nanoTime;
    this.route = route;
  }

  /**
   * Takes a call that has changed nothing.
   *
   * @param refusal its answer when it has waited long enough
   */
  void retry(PendingCall call, ErrorDetail refusal) {
    long pause = call.retries() * STEP_NANOS;
    long due = nanoTime.getAsLong() + pause;
    if ((call.retries() > 0 && due - call.arrivalNanos() > PATIENCE_NANOS)
        || call.deadlineNanos() - due < MARGIN_NANOS) {
      call.fail(refusal);
    } else if (inFlight.admit(call) && call.hold()) {
      call.startOver();
      call.timeline().enter(Stage.OTHER, due - pause);
      try {
        var unused = loops.schedule(() -> resume(call), pause, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException stopping) {
        call.letGo();
        call.fail(refusal);
      }
    }
  }

  private void resume(PendingCall call) {
    if (!call.isAnswered()) {
      route.accept(call);
    }
    call.letGo();
  }
}
