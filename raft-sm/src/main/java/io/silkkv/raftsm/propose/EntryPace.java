package io.silkkv.raftsm.propose;

/**
 * Holds a lane to the {@link EntrySpacing}: a token bucket of a few entries, so that writes which
 * come close together by chance do not wait.
 *
 * <p>Not thread-safe: the lane's lock guards it.
 */
final class EntryPace {
  /** Entries that may follow another one at once, after a quiet time. */
  private static final int BURST = 2;

  /** When all entries so far will be paid for. */
  private long paidNanos;

  private boolean pausing;

  EntryPace(long now) {
    paidNanos = now;
  }

  /**
   * An entry leaves. A full one may do so during a pause, and then runs up no further debt.
   *
   * @return the microseconds after which {@link #resume} must be called; 0 if no pause begins
   */
  int sent(long spacingNanos, long now) {
    long owed = Math.max(0, Math.min(paidNanos - now, BURST * spacingNanos)) + spacingNanos;
    paidNanos = now + owed;
    int micros = pausing ? 0 : (int) Math.max(0, (owed - BURST * spacingNanos) / 1_000);
    pausing |= micros > 0;
    return micros;
  }

  boolean isPausing() {
    return pausing;
  }

  void resume() {
    pausing = false;
  }
}
