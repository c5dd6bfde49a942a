package io.silkkv.engine.scheduler;

/**
 * The controller's output: how a volume is shared from now on, with rates in bytes per second.
 *
 * @param trustedRate the estimated capacity
 * @param collisions congestion events so far
 * @param clientRate C: what clients, the log and replication use
 * @param replicationRate the part of it that replication uses
 * @param internal I: what internal work may use
 * @param flushFloor what of it is kept for flushes
 * @param l0Floor what of it is kept for compactions of level 0
 * @param deepPaused whether deeper compactions wait
 * @param bursts whether the node is in a {@link Burst}
 * @param cores processors that compactions, transfers and scrubs may keep busy
 * @param requests how the IOPS are shared
 * @param requestBytes the size of the requests of internal work
 */
record IoAllocation(
    long trustedRate,
    int collisions,
    long clientRate,
    long replicationRate,
    Rates internal,
    long flushFloor,
    long l0Floor,
    boolean deepPaused,
    boolean bursts,
    double cores,
    Requests requests,
    int requestBytes) {
  /**
   * Requests per second.
   *
   * @param clients C
   * @param internal I
   * @param logSyncs the fsyncs that all logs together may make; 0 for no limit
   */
  record Requests(long clients, long internal, long logSyncs) {
    /** For a volume whose IOPS are unknown. */
    static final Requests UNLIMITED = new Requests(0, 0, 0);

    /** With one more limit on the logs' fsyncs. */
    Requests within(long syncs) {
      return logSyncs == 0 || syncs < logSyncs ? new Requests(clients, internal, syncs) : this;
    }
  }

  /**
   * Bounds of what may move.
   *
   * @param total reads and writes together
   * @param reads reads alone
   * @param writes writes alone
   */
  record Rates(long total, long reads, long writes) {}
}
