package io.silkkv.client;

import java.util.concurrent.TimeUnit;

/**
 * How many calls the client has in one queue of the cluster, and how long they take there.
 *
 * <p>There is no limit until calls get slow or are refused. Then it follows Little's law: if a call
 * that had n calls ahead took twice the wanted latency, n / 2 are enough to keep the node busy.
 * Further calls wait in the client, where they cost the node nothing and their outcome stays
 * certain. The wanted latency is long, because nodes are efficient only with large batches. Each
 * quick reply raises the limit by one, which doubles it per round trip.
 *
 * <p>If even a few calls take longer than that, holding more back would only waste the node's
 * batches. Then the wanted latency is a multiple of theirs, up to a bound.
 *
 * <p>The more calls wait here, the shorter is the wanted latency, down to half. So of clients that
 * see the same latency, those with a flood give way.
 *
 * <p>Pure: times come with each call. Confined to the I/O thread.
 */
final class CallWindow {
  static final int LEAST_CALLS = 8;

  /** Nodes take this long in a hiccup, and a short attempt timeout does not make them quicker. */
  private static final long LEAST_SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The wanted latency of a flood, as a part of a slow call's. */
  private static final double FLOOD_PART = 0.6;

  /** The same, in latencies of a few calls, if that is longer. */
  private static final double FLOOD_BASES = 1.25;

  /** With this many windows of calls waiting, the wanted latency is half way down to that. */
  private static final double FLOOD_WINDOWS = 8;

  /** So many calls in flight are not the cause of their latency. */
  private static final int FEW_CALLS = 2 * LEAST_CALLS;

  /** The bound of the wanted latency, in slow calls. With the defaults it is 3 s of a call's 5. */
  private static final int LONGEST_WANTED = 3;

  /** What a refusal leaves of the calls in flight. */
  private static final double AFTER_REFUSAL = 0.75;

  /** A latency says nothing after this many times that of a slow call. */
  private static final int MEMORY = 8;

  private final long slowNanos;
  private final HeldCalls held = new HeldCalls();
  private int limit = Integer.MAX_VALUE;
  private int inFlight;
  private long latencyNanos;

  /** What a call takes with few others ahead of it. */
  private long baseNanos;

  private long measuredNanos;
  private long answeredNanos;

  /** When the newest call was sent that has had a quick reply. */
  private long quickSentNanos;

  private long refusedNanos;

  /**
   * An attempt that has ended.
   *
   * @param ahead the calls in flight when it began, itself included
   */
  record Sample(long sentNanos, long tookNanos, int ahead) {}

  CallWindow(long attemptNanos, long nowNanos) {
    this.slowNanos = Math.max(LEAST_SLOW_NANOS, attemptNanos / 2);
    this.measuredNanos = nowNanos;
    this.answeredNanos = nowNanos - MEMORY * slowNanos;
    this.quickSentNanos = nowNanos;
    this.refusedNanos = nowNanos;
  }

  HeldCalls held() {
    return held;
  }

  boolean hasRoom() {
    return inFlight < limit;
  }

  /** Returns the calls in flight, with this one. */
  int enter() {
    return ++inFlight;
  }

  void leave() {
    inFlight--;
  }

  void answered(Sample call, long nowNanos) {
    answeredNanos = nowNanos;
    baseNanos =
        call.ahead() <= FEW_CALLS ? call.tookNanos() : Math.min(baseNanos, call.tookNanos());
    if (call.tookNanos() >= wantedNanos()) {
      timedOut(call, nowNanos);
      return;
    }
    measure(call, nowNanos);
    if (call.sentNanos() - quickSentNanos > 0) {
      quickSentNanos = call.sentNanos();
    }
    if (limit < enough(call)) {
      limit++;
    }
  }

  void timedOut(Sample call, long nowNanos) {
    // A call that others have overtaken waited for something of its own, such as a lock.
    if (call.sentNanos() - quickSentNanos >= 0 && call.tookNanos() >= wantedNanos()) {
      measure(call, nowNanos);
      limit = enough(call);
    }
  }

  /** The node had no time for a call. Those that were sent together count once. */
  void refused(Sample call, long nowNanos) {
    if (call.sentNanos() - refusedNanos >= 0) {
      refusedNanos = nowNanos;
      limit = Math.max(LEAST_CALLS, (int) (AFTER_REFUSAL * used()));
    }
  }

  /** Amid a batch of replies few calls are in flight, but those that wait take their places. */
  private int used() {
    return Math.min(limit, inFlight + held.size());
  }

  private void measure(Sample call, long nowNanos) {
    latencyNanos = call.tookNanos();
    measuredNanos = nowNanos;
  }

  private double wantedNanos() {
    double flood = held.size() / (FLOOD_WINDOWS * (used() + 1));
    double ofFlood = Math.max(slowNanos * FLOOD_PART, baseNanos * FLOOD_BASES);
    return Math.min((double) (LONGEST_WANTED * slowNanos), ofFlood * (1 + 1 / (1 + flood)));
  }

  private int enough(Sample call) {
    // The constant part evens out the windows of clients, whoever came first.
    return (int) (LEAST_CALLS + call.ahead() * wantedNanos() / Math.max(1, call.tookNanos()));
  }

  /** How long a call takes now; 0 when that is unknown. */
  long latencyNanos(long nowNanos) {
    return isOutdated(nowNanos) ? 0 : latencyNanos;
  }

  /** Whether a node has served a call after this moment, and so is merely busy. */
  boolean answeredSince(long nanos) {
    return answeredNanos - nanos > 0;
  }

  /** Whether a new window would serve as well. */
  boolean isUnused(long nowNanos) {
    return inFlight == 0 && held.isEmpty() && isOutdated(nowNanos);
  }

  private boolean isOutdated(long nowNanos) {
    return nowNanos - measuredNanos > MEMORY * slowNanos
        && nowNanos - refusedNanos > MEMORY * slowNanos;
  }
}
