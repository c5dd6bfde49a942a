package io.silkkv.node.serve.rpc.view;

import com.google.protobuf.ByteString;
import io.silkkv.node.serve.pin.LeasedView;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.view.PinnedMoment.Pin;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A view that this node coordinates. Its pins stay as long as it does. */
abstract sealed class View extends LeasedView permits GrowingView, ScanView, SnapshotView {
  private static final int RENEWALS_PER_LEASE = 4;

  final PinCalls node;

  /** Keys whose TTL had ended by then are not shown. */
  private final long openedNanos;

  /** Changed only by a call that has taken the view. */
  private volatile PinnedMoment moment = PinnedMoment.NONE;

  private volatile int shortestLeaseMillis = Integer.MAX_VALUE;

  /** Of the thread that ticks. */
  private long renewedNanos;

  View(PinCalls node, long openedNanos) {
    this.node = node;
    this.openedNanos = openedNanos;
    this.renewedNanos = openedNanos;
  }

  /** The next page of a scan over a range that is not empty. */
  abstract CompletableFuture<ScanPage> page(Pins pins, ScanRequest scan);

  /**
   * The values of keys, in their order.
   *
   * @param named the id by which the call knows the view
   */
  abstract CompletableFuture<BatchGetResponse> values(Pins pins, long named, List<ByteString> keys);

  final PinnedMoment moment() {
    return moment;
  }

  /** Takes over pins. The caller releases those that are left out. */
  final void show(PinnedMoment next) {
    moment = next;
    shortestLeaseMillis =
        next.pins().stream().mapToInt(Pin::leaseMillis).min().orElse(Integer.MAX_VALUE);
  }

  /** Goes on with some of its pins. Their leases are no shorter than those of all. */
  final void narrow(PinnedMoment rest) {
    moment = rest;
  }

  /** Takes over pins, in the place of all that it had. */
  final void replace(PinnedMoment next) {
    List<Pin> old = moment.pins();
    show(next);
    node.release(old);
  }

  final long ageNanos() {
    return Math.max(1, node.now() - openedNanos);
  }

  /** Whether a read has failed because of its pin, so that a new pin may serve it. */
  static boolean isOfThePin(Throwable failure) {
    if (!(CallErrors.unwrap(failure) instanceof CallRefusedException refused)) {
      return false;
    }
    ErrorDetail error = refused.error();
    return switch (error.getReason()) {
      case VIEW_EXPIRED, UNAVAILABLE, SHUTTING_DOWN, DEADLINE_EXCEEDED, DATA_CORRUPT -> true;
      default -> error.getField().equals("view");
    };
  }

  @Override
  protected final void tick(long nowNanos) {
    long pause = TimeUnit.MILLISECONDS.toNanos(shortestLeaseMillis) / RENEWALS_PER_LEASE;
    if (nowNanos - renewedNanos >= pause) {
      renewedNanos = nowNanos;
      moment.pins().forEach(node::renew);
    }
  }

  @Override
  protected final void close() {
    replace(PinnedMoment.NONE);
  }
}
