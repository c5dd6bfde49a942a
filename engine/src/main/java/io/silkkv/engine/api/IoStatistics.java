package io.silkkv.engine.api;

import io.silkkv.engine.io.IoClass;
import java.util.List;

/**
 * Statistics of a volume's I/O scheduler at one moment. Rates are bytes per second; those that a
 * policy does not know are 0.
 *
 * @param policy the policy in force, as text
 * @param deviceRate T: bandwidth of the volume; 0 while it is unknown
 * @param trustedRate the estimated capacity: below T if the volume was congested lately
 * @param collisions congestion events, since the start or the last calibration
 * @param clientRate C: what client reads, the log and replication use now
 * @param replicationRate the part of C that replication uses
 * @param internalRate I: what internal work may use now
 * @param flushFloor part of I that is kept for flushes
 * @param l0Floor part of I that is kept for L0 compactions
 * @param deepPaused whether deeper compactions wait, because clients leave nothing for them
 * @param pauses how often they were paused since the start
 * @param deepCores processors that compactions, transfers and scrubs may keep busy now
 * @param requests per throttled class
 */
public record IoStatistics(
    String policy,
    long deviceRate,
    long trustedRate,
    long collisions,
    long clientRate,
    long replicationRate,
    long internalRate,
    long flushFloor,
    long l0Floor,
    boolean deepPaused,
    long pauses,
    double deepCores,
    List<Requests> requests) {

  public IoStatistics {
    requests = List.copyOf(requests);
  }

  /**
   * Requests of one class for tokens, of at most 256 KiB each. All but the last are totals since
   * the start.
   *
   * @param why the class
   * @param requests requests
   * @param bytes what was granted to them; jobs that were stopped got nothing for their last ones
   * @param waits how many of them did not get it at once
   * @param waitedNanos how long those waited, together
   * @param waiting requests that wait now
   */
  public record Requests(
      IoClass why, long requests, long bytes, long waits, long waitedNanos, int waiting) {}
}
