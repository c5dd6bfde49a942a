package io.silkkv.raftsm.pulse;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The network under a {@link Pulse}. No method waits. */
public interface PulseLinks {
  /**
   * A question to a peer.
   *
   * @param from the sender's peer id
   * @param knownReport the version of the peer's report that this link has brought; 0 for none
   * @param vacancies all of the sender's, so each beat replaces the one before
   */
  record Beat(String from, long knownReport, List<Vacancy> vacancies) {}

  /**
   * The answer to a beat.
   *
   * @param busy whether the peer has lately served calls as a leader
   * @param wallMillis the peer's wall clock; 0 if it tells none
   * @param report null unless it is newer than the one that the beat named
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and never changed.
  record Echo(boolean busy, long wallMillis, long reportVersion, byte @Nullable [] report) {}

  /** A stream to one peer. Its beats are answered in order, until it ends. */
  interface Link {
    void send(Beat beat);

    void close();
  }

  /** Hears of one link, on any thread. */
  interface Listener {
    void echoed(Echo echo);

    /**
     * @param mute whether the peer has answered, but runs a release without a pulse
     */
    void ended(boolean mute);
  }

  Link open(String peerId, Listener listener);

  /** Replaces all connections to a peer, whose name may lead elsewhere by now. */
  void reconnect(String peerId);
}
