package io.silkkv.node.serve.watch;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.WatchRequest;
import org.jspecify.annotations.Nullable;

/**
 * How many bytes of changes a client has asked for. A watch without a meter is paced by the flow
 * control of its stream alone. Watch thread only.
 */
final class Credit {
  private static final int MAX_WAIT_SECONDS = 5;

  private boolean metered;
  private long bytes;

  /** Whether the client has said or shown that it adds credit. */
  private boolean adds;

  private int starvedSeconds;

  Credit(WatchRequest opening) {
    this.bytes = Integer.toUnsignedLong(opening.getCreditBytes());
    this.adds = opening.getAddsCredit();
    this.metered = bytes > 0 || adds;
  }

  boolean isUsedUp() {
    return metered && bytes <= 0;
  }

  /** The first credit of a watch without a meter gives it one. */
  void add(long more) {
    if (more > 0) {
      bytes += more;
      metered = true;
      adds = true;
    }
  }

  void spend(int size) {
    bytes -= metered ? size : 0;
  }

  /** No more can come. */
  void waive() {
    metered = false;
  }

  /** Counts a second in which changes wait. Returns why the watch ends; null when it waits on. */
  @Nullable ErrorDetail waitedASecond() {
    return adds || !isUsedUp() || ++starvedSeconds <= MAX_WAIT_SECONDS
        ? null
        : KvErrors.overloaded(
            "the watch has waited "
                + MAX_WAIT_SECONDS
                + " s for credit: resume it and keep sending credit_bytes, or send none");
  }
}
