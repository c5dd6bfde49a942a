package io.silkkv.raftsm.consensus;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.OptionalLong;

/**
 * What one follower acknowledged to one appender, i.e. within one term. Times are readings of the
 * transport's nano clock.
 */
public final class FollowerAcks {
  /** Requests in flight are limited to a few; older ones than this have been given up. */
  private static final int REMEMBERED = 1024;

  private final String peerId;
  private final long term;

  @GuardedBy("this")
  private final long[] callIds = new long[REMEMBERED];

  @GuardedBy("this")
  private final long[] createdAt = new long[REMEMBERED];

  @GuardedBy("this")
  private final long[] tickets = new long[REMEMBERED];

  @GuardedBy("this")
  private final boolean[] askedForPromise = new boolean[REMEMBERED];

  @GuardedBy("this")
  private boolean promised;

  @GuardedBy("this")
  private long newestPromised;

  @GuardedBy("this")
  private long lastTicket;

  @GuardedBy("this")
  private boolean acknowledged;

  @GuardedBy("this")
  private long newest;

  @GuardedBy("this")
  private long lastSent;

  public FollowerAcks(String peerId, long term) {
    this.peerId = peerId;
    this.term = term;
    for (int i = 0; i < REMEMBERED; i++) {
      callIds[i] = -1;
    }
  }

  String peerId() {
    return peerId;
  }

  public long term() {
    return term;
  }

  /**
   * A request with this call id exists since {@code nanos}, and has a ticket of {@link
   * PendingReads}.
   */
  synchronized void sending(long callId, long nanos, long ticket, boolean asksForPromise) {
    int slot = (int) (callId % REMEMBERED);
    callIds[slot] = callId;
    createdAt[slot] = nanos;
    tickets[slot] = ticket;
    askedForPromise[slot] = asksForPromise;
    lastSent = nanos;
    lastTicket = ticket;
  }

  /** That of the newest request. */
  synchronized long lastTicket() {
    return lastTicket;
  }

  /** Whether the follower has accepted the newest request. */
  public synchronized boolean isLastAcknowledged() {
    return acknowledged && newest == lastSent;
  }

  /**
   * The follower accepted the request with this call id as coming from its leader.
   *
   * @return its ticket; 0 if the request is forgotten
   */
  synchronized long acknowledge(long callId) {
    int slot = (int) (callId % REMEMBERED);
    if (callId < 0 || callIds[slot] != callId) {
      return 0;
    }
    long created = createdAt[slot];
    if (!acknowledged || created - newest > 0) {
      acknowledged = true;
      newest = created;
    }
    if (askedForPromise[slot] && (!promised || created - newestPromised > 0)) {
      promised = true;
      newestPromised = created;
    }
    return tickets[slot];
  }

  /** When the newest acknowledged request was created; empty when none was acknowledged. */
  synchronized OptionalLong newest() {
    return acknowledged ? OptionalLong.of(newest) : OptionalLong.empty();
  }

  /** Like {@link #newest}, of the requests that asked for a promise. */
  synchronized OptionalLong newestPromised() {
    return promised ? OptionalLong.of(newestPromised) : OptionalLong.empty();
  }
}
