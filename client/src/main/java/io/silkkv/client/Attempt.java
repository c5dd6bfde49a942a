package io.silkkv.client;

import io.silkkv.router.Shard;
import io.silkkv.v1.StreamCall;
import org.jspecify.annotations.Nullable;

/** One attempt of a call: a request to one node. Confined to the I/O thread. */
final class Attempt {
  private final Operation<?> operation;
  private final Shard shard;
  private final String nodeId;
  private final NodeStream stream;
  private final StreamCall call;
  private final CallWindow window;
  private long sinceNanos;

  /** The transfer time of its connection at {@link #sinceNanos}. */
  private long transferNanos;

  private long timeoutNanos;
  private @Nullable String awaitedLeader;
  private boolean fallback;
  private boolean scouted;

  /** When it was first seen to have a better way; null until then. */
  private @Nullable Long bypassableSince;

  /** The calls in its window when it entered; 0 while it has no place there. */
  private int ahead;

  private boolean sent;
  private boolean abandoned;

  Attempt(
      Operation<?> operation,
      Shard shard,
      String nodeId,
      NodeStream stream,
      StreamCall call,
      CallWindow window,
      long nowNanos) {
    this.operation = operation;
    this.shard = shard;
    this.nodeId = nodeId;
    this.stream = stream;
    this.call = call;
    this.window = window;
    this.sinceNanos = nowNanos;
    this.transferNanos = stream.transfer().totalNanos();
  }

  Operation<?> operation() {
    return operation;
  }

  /** The shard by which it was routed. */
  Shard shard() {
    return shard;
  }

  String nodeId() {
    return nodeId;
  }

  NodeStream stream() {
    return stream;
  }

  StreamCall call() {
    return call;
  }

  CallWindow window() {
    return window;
  }

  /** Takes a place in its window. */
  void enterWindow() {
    ahead = window.enter();
  }

  boolean isInWindow() {
    return ahead > 0;
  }

  /** Returns whether it had a place until now. */
  boolean leaveWindow() {
    boolean had = isInWindow();
    if (had) {
      ahead = 0;
      window.leave();
    }
    return had;
  }

  CallWindow.Sample sample(long nowNanos) {
    return new CallWindow.Sample(
        sinceNanos, nowNanos - sinceNanos, ahead, operation.deadlineNanos() - sinceNanos);
  }

  /**
   * Before it is sent.
   *
   * @param leader the node that is to serve it as the leader; null if unknown or not needed
   */
  void expect(long timeout, @Nullable String leader) {
    timeoutNanos = timeout;
    awaitedLeader = leader;
  }

  /**
   * Marks it as sent to any replica, because the leader that it needs is unknown or unreachable.
   */
  void markFallback() {
    fallback = true;
  }

  boolean needsLeader() {
    return awaitedLeader != null || fallback;
  }

  boolean isFallback() {
    return fallback;
  }

  /** Whether it needs the leader, and went to another node than the believed one. */
  boolean isAtFollower() {
    return needsLeader() && !nodeId.equals(awaitedLeader);
  }

  /** Whether it runs beside its call's attempt; see {@link Scouts}. */
  boolean isScout() {
    return operation.scout() == this;
  }

  void markScouted() {
    scouted = true;
  }

  boolean wasScouted() {
    return scouted;
  }

  /** It has a better way now. Returns the time since that was first said. */
  long bypassableNanos(long nowNanos) {
    if (bypassableSince == null) {
      bypassableSince = nowNanos;
    }
    return nowNanos - bypassableSince;
  }

  long timeoutNanos() {
    return timeoutNanos;
  }

  @Nullable String awaitedLeader() {
    return awaitedLeader;
  }

  /** When the call was sent; until then, when it was first to be. */
  long sinceNanos() {
    return sinceNanos;
  }

  /** Its age, without the time that bytes took over its connection. */
  long waitedNanos(long nowNanos) {
    return nowNanos - sinceNanos - (stream.transfer().totalNanos() - transferNanos);
  }

  /** Whether the call was handed to the network, and so may have been executed. */
  boolean isSent() {
    return sent;
  }

  void markSent(long nowNanos) {
    sent = true;
    sinceNanos = nowNanos;
    transferNanos = stream.transfer().totalNanos();
  }

  /** Whether it has had its outcome, or needs none any more. */
  boolean hasEnded() {
    return operation.attempt() != this;
  }

  /** Whether nobody waits for the reply any more. */
  boolean isAbandoned() {
    return abandoned;
  }

  void markAbandoned() {
    abandoned = true;
  }
}
