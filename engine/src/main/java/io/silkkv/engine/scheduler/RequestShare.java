package io.silkkv.engine.scheduler;

/**
 * A volume's IOPS, as one more bound of {@link BandwidthController}'s rule. Where they are short,
 * the logs make fewer fsyncs ({@link FsyncBudget}), and background work makes larger requests. Not
 * thread-safe.
 */
final class RequestShare {
  /** The part of the IOPS that the logs keep, however much clients read. */
  private static final double MIN_FOR_LOGS = 0.1;

  /**
   * The part of the IOPS that clients leave, beyond which background work makes large requests.
   * Reads queue on a volume whose IOPS are all in use.
   */
  private static final double FOR_BACKGROUND = 0.5;

  /**
   * Background work is taken to want this multiple of its requests. Those of clients arrive at
   * random, so it never gets all that they leave.
   */
  private static final double GROWTH = 1.25;

  /** The requests that may coincide: those of two fsyncs with their metadata, and two reads. */
  private static final int BY_CHANCE = 8;

  /**
   * Requests since any start.
   *
   * @param logSyncs fsyncs of all logs
   * @param syncBytes what those wrote beside their entries
   * @param logs the requests that they took
   * @param others all other requests that never wait
   */
  record Totals(long logSyncs, long syncBytes, long logs, long others, long background) {
    static final Totals NONE = new Totals(0, 0, 0, 0, 0);

    long all() {
      return logs + others + background;
    }
  }

  private CapacityEstimator volume;

  private final FsyncBudget logs = new FsyncBudget(MIN_FOR_LOGS);

  /**
   * @param volume counts requests in place of bytes
   */
  RequestShare(CapacityEstimator volume) {
    this.volume = volume;
  }

  /** Goes on with another bound. */
  void replace(CapacityEstimator next) {
    volume = next;
  }

  /** Takes a sample, so many nanoseconds after the last one. */
  void follow(Totals before, Totals now, CapacityEstimator.Verdict verdict, double elapsed) {
    double ofLogs = BandwidthController.progress(before.logs(), now.logs());
    double ofOthers = BandwidthController.progress(before.others(), now.others());
    double ofBackground = BandwidthController.progress(before.background(), now.background());
    volume.follow(ofLogs + ofOthers, ofBackground, elapsed);
    volume.judge(verdict, elapsed);
    double syncs = BandwidthController.progress(before.logSyncs(), now.logSyncs());
    // A lowered capacity slows only background work, which must not lose its claim by that.
    double lost = (volume.max() - volume.capacity()) * elapsed / 1e9;
    logs.follow(syncs, ofLogs, ofLogs + ofOthers, GROWTH * ofBackground + lost, elapsed);
  }

  /**
   * What a verdict says about another bound. A queue is not held against one that is less used than
   * the IOPS, or compactions would lose bandwidth that is idle.
   */
  CapacityEstimator.Verdict about(CapacityEstimator other, CapacityEstimator.Verdict verdict) {
    boolean excused =
        verdict == CapacityEstimator.Verdict.CONGESTED && volume.used() > other.used();
    return excused ? CapacityEstimator.Verdict.UNKNOWN : verdict;
  }

  /**
   * The size of the requests in which background work should move so many bytes a second.
   *
   * @param min a power of two
   */
  int sizeFor(double bytes, int min) {
    double spare = FOR_BACKGROUND * Math.max(0, volume.capacity() - logs.clients());
    int size = min;
    while (size < IoRequest.MAX_BYTES && bytes / size > spare) {
      size *= 2;
    }
    return size;
  }

  /**
   * @param floorBytes per second, of flushes and L0 compactions
   * @param claimable the most bytes per second for which the logs yield to background work
   * @param size of its requests
   */
  IoAllocation.Requests allocate(double floorBytes, double claimable, int size) {
    double floor = floorBytes / size;
    return new IoAllocation.Requests(
        Math.round(logs.clients()),
        (long) Math.max(1, Math.max(floor, volume.left(BY_CHANCE))),
        // Not the estimated capacity: its fall may be a false alarm, which must not delay writes at
        // once.
        logs.syncs(volume.max(), new FsyncBudget.Claim(0, floor, claimable / size)));
  }
}
