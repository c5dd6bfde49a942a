package io.silkkv.raftsm.pulse;

import io.silkkv.raftsm.pulse.PulseLinks.Beat;
import io.silkkv.raftsm.pulse.PulseLinks.Echo;
import io.silkkv.raftsm.pulse.PulseLinks.Link;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The pulse to one peer: when to send a beat, and what its silence means.
 *
 * <p>Silence is counted in the steps of the pulse's thread, from a beat until any message of the
 * peer. So a pause of this process is no evidence, and neither is a peer that nobody has asked.
 *
 * <p>Times are nanoseconds. Confined to the pulse's thread, but for the volatile fields.
 */
final class PeerPulse {
  /** Further beats follow an unanswered one, so that TCP repairs a loss without its timer. */
  private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final int MAX_UNANSWERED = 4;

  /**
   * Connections have no keepalive: one to a machine that vanished would last until TCP gives up.
   * This is twice the timeout of a Raft request.
   */
  static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The last messages of a dead process may be handled for so long after its end. */
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** What a peer's pulse needs of the node's. */
  interface Owner {
    /** Callbacks come on the pulse's thread, to {@link #echoed} and {@link #ended}. */
    Link open(PeerPulse peer);

    Beat beat(long knownReport);

    void reconnect(String peerId);
  }

  final String id;
  private final Owner owner;
  private final SilenceLimit limit;

  /** Set by network threads, and cleared by the next step. */
  volatile boolean heard;

  /** Like {@link #heard}, for a request in which it leads a group. */
  volatile boolean heardLeading;

  /** Like {@link #heard}, when a call or an election waits for the peer. */
  volatile boolean expected;

  /** Of its last beat. */
  volatile List<Vacancy> vacancies = List.of();

  volatile Liveness liveness = Liveness.UNKNOWN;
  volatile long suspectedAt;
  volatile boolean mute;

  /** Whether it is asked after each tick of silence. */
  volatile boolean watched;

  private @Nullable Link link;

  /** When each unanswered beat was sent. */
  private final Queue<Long> unanswered = new ArrayDeque<>();

  /** Whether the present link has brought an echo. */
  private boolean established;

  /** Links that have failed in a row, since the peer last answered one. */
  private int failures;

  private boolean everAnswered;

  /** Whether it has answered a link, and refused the next. */
  private boolean gone;

  private boolean owes;
  private boolean busy;
  private long silence;
  private long sinceEcho;
  private long knownReport;
  private long shortestRoundTrip = Long.MAX_VALUE;
  private long openAt;
  private long beatAt;
  private long heardAt;
  private long goneAt;
  private long leadsUntil;
  private long expectedUntil;

  PeerPulse(String id, Owner owner, SilenceLimit.Bounds bounds, long now) {
    this.id = id;
    this.owner = owner;
    this.limit = new SilenceLimit(bounds, now);
    this.openAt = now;
    this.heardAt = now;
    this.leadsUntil = now;
    this.expectedUntil = now;
    this.suspectedAt = now - 2 * bounds.outage();
  }

  /**
   * Counts a step, and sends what is due.
   *
   * @param ownLimit that of this node's own delays, below which no peer's limit falls
   * @return the time until the next step that it needs
   */
  long step(long now, long step, long ownLimit) {
    takeSigns(now, step);
    sinceEcho = unanswered.isEmpty() ? 0 : sinceEcho + step;
    if (sinceEcho >= RECONNECT_NANOS) {
      close();
      owner.reconnect(id);
      openAt = now + Pulse.PERIOD_NANOS;
    }
    watched = now - expectedUntil < 0 || (busy && now - leadsUntil < 0);
    if (link == null && now - openAt >= 0) {
      link = owner.open(this);
      beat(now);
    } else if (isBeatDue(now)) {
      beat(now);
    }
    judge(now, ownLimit);
    // A wrong suspicion must be measured to its end, or the limit would learn too little from it.
    boolean measures = liveness != Liveness.SUSPECT || (!gone && !limit.isOutage(silence));
    if (measures && (owes || (watched && !mute))) {
      return Pulse.TICK_NANOS;
    }
    if (link == null) {
      return openAt - now;
    }
    return unanswered.isEmpty() ? beatAt + Pulse.PERIOD_NANOS - now : Pulse.PERIOD_NANOS;
  }

  private void takeSigns(long now, long step) {
    if (expected) {
      expected = false;
      expectedUntil = now + Pulse.PERIOD_NANOS;
    }
    if (heardLeading) {
      heardLeading = false;
      leadsUntil = now + Pulse.BUSY_NANOS;
    }
    if (heard) {
      heard = false;
      if (!gone || now - goneAt >= LINGER_NANOS) {
        lives(now);
      }
    } else if (owes) {
      silence += step;
    }
  }

  private void lives(long now) {
    if (gone) {
      limit.restart(now);
      shortestRoundTrip = Long.MAX_VALUE;
    } else if (owes) {
      limit.add(silence);
    }
    gone = false;
    owes = false;
    silence = 0;
    heardAt = now;
  }

  private boolean isBeatDue(long now) {
    if (unanswered.isEmpty()) {
      return now - beatAt >= Pulse.PERIOD_NANOS || (watched && now - heardAt >= Pulse.TICK_NANOS);
    }
    if (unanswered.size() < MAX_UNANSWERED && now - beatAt >= REPEAT_NANOS) {
      return true;
    }
    // The beats that are under way ask the same.
    owes |= now - heardAt >= (watched ? Pulse.TICK_NANOS : Pulse.PERIOD_NANOS);
    return false;
  }

  /** Sends news at once, unless the peer answers nothing. It then gets them with a later beat. */
  void tell(long now) {
    if (unanswered.size() < 4 * MAX_UNANSWERED) {
      beat(now);
    }
  }

  private void beat(long now) {
    Link open = link;
    if (open != null) {
      unanswered.add(now);
      beatAt = now;
      owes = true;
      open.send(owner.beat(knownReport));
    }
  }

  private void judge(long now, long ownLimit) {
    long allowed = Math.max(limit.at(now), ownLimit);
    if (gone || silence >= allowed) {
      liveness = Liveness.SUSPECT;
      suspectedAt = now;
      vacancies = List.of();
    } else if (!everAnswered) {
      liveness = Liveness.UNKNOWN;
    } else {
      long usual = Math.min(shortestRoundTrip, allowed / 2);
      boolean redials = failures == 0 && !established && !mute;
      liveness = redials || silence > usual + Pulse.TICK_NANOS ? Liveness.LATE : Liveness.ALIVE;
    }
  }

  boolean uses(@Nullable Link other) {
    return link != null && link.equals(other);
  }

  /** Returns the round trip. */
  long echoed(Echo echo, long arrivedAt) {
    answered(arrivedAt);
    established = true;
    mute = false;
    busy = echo.busy();
    knownReport = echo.reportVersion();
    sinceEcho = 0;
    long roundTrip = arrivedAt - unanswered.remove();
    shortestRoundTrip = Math.min(shortestRoundTrip, roundTrip);
    return roundTrip;
  }

  private void answered(long now) {
    lives(now);
    failures = 0;
    everAnswered = true;
  }

  /**
   * A firewall may reset a connection, so its end proves nothing. It is made again at once, and
   * only the failure of that shows a dead process.
   */
  void ended(boolean isMute, long now) {
    if (isMute) {
      answered(now);
      mute = true;
      openAt = now + Pulse.PERIOD_NANOS;
    } else if (established) {
      openAt = now;
    } else {
      if (failures == 0 && everAnswered) {
        gone = true;
        goneAt = now;
      }
      failures = Math.min(failures + 1, Byte.SIZE);
      openAt = now + Math.min(Pulse.TICK_NANOS << failures, Pulse.PERIOD_NANOS);
    }
    close();
  }

  void close() {
    Link open = link;
    link = null;
    established = false;
    knownReport = 0;
    sinceEcho = 0;
    unanswered.clear();
    if (open != null) {
      open.close();
    }
  }
}
