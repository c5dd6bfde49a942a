package io.silkkv.engine.api;

/**
 * How the I/O scheduler shares a volume's requests. Rates are per second, and 0 while the volume's
 * IOPS are unknown.
 *
 * @param deviceIops T: as given, or what the volume has shown if that is more
 * @param clientIops C: client reads, the logs, and all fsyncs
 * @param internalIops I: what background work may use now
 * @param logSyncs how many fsyncs all Raft logs together may make
 * @param countedRequests of C and of background work since the start, to compare with the kernel's
 *     counters
 * @param countedBytes their bytes
 */
public record IopsStatistics(
    long deviceIops,
    long clientIops,
    long internalIops,
    long logSyncs,
    long countedRequests,
    long countedBytes) {
  /** Of a policy that counts no requests. */
  public static final IopsStatistics NONE = new IopsStatistics(0, 0, 0, 0, 0, 0);
}
