package io.silkkv.engine.scheduler;

/**
 * Estimates the bandwidth that one engine needs so that its writes never stall: a flush has to end
 * before the active memtable is full, and a level 0 that is filling up has to lose as many bytes as
 * flushes add. Follows the rate at which the engine is written to. Confined to the controller's
 * thread.
 */
final class EngineDemand {
  /** Time in which the measured rate follows a new one for the most part. */
  private static final double FOLLOW_NANOS = 500e6;

  /** Flushes aim at ending when the memtable is full to 1/margin. */
  private static final double MARGIN = 1.25;

  /**
   * Up to this fill, level 0 absorbs a peak and needs nothing: a floor takes bandwidth that clients
   * are using. At twice this fill it is worked off as fast as it fills, and beyond that faster.
   */
  private static final double ABSORBED_FILL = 0.25;

  /** From this fill on, writes are slowed so far that their rate no longer shows the demand. */
  private static final double THROTTLED_FILL = 2.0 / 3;

  /** The best compression that floors count on, since the next writes may not shrink. */
  private static final double MIN_STORED = 0.25;

  /** Larger needs are all the same: more than any volume has. */
  private static final double MAX_NEED = 1e15;

  private long lastWritten;
  private long lastSample;
  private boolean sampled;
  private double writeRate;
  private double wantedRate;
  private double unflushed;
  private double flushNeed;
  private double l0Need;
  private double dueBytes;
  private boolean trimming;

  /**
   * Takes a sample.
   *
   * @param load the engine now
   * @param flushedBytes bytes that the flush under way has moved
   * @param jobBytes bytes that the compactions under way move from their start to their end
   * @param l0Amplification bytes that an L0 compaction reads and writes for each byte of level 0
   */
  void sample(EngineLoad load, long flushedBytes, long jobBytes, double l0Amplification, long now) {
    follow(load.writtenBytes(), now);
    double stored = Math.max(MIN_STORED, load.storedPerByte());
    unflushed = stored * Math.max(0, (double) load.unflushedBytes() - Math.max(0, flushedBytes));
    flushNeed = flushNeed(unflushed, writeRate, (double) load.freeBytes());
    double pressure = Math.min(load.l0Fill(), 1) / ABSORBED_FILL - 1;
    // What is written was read before. Some jobs pay no debt: they shrink the tree while nobody
    // writes.
    dueBytes = bounded(Math.max(2.0 * load.debtBytes(), (double) jobBytes));
    trimming = load.trimming();
    wantedRate = load.l0Fill() > THROTTLED_FILL ? Math.max(wantedRate, writeRate) : writeRate;
    l0Need = bounded(wantedRate * stored * l0Amplification * pressure);
  }

  /**
   * Bytes per second that have to be flushed so that memory does not get full.
   *
   * @param unflushed bytes that wait
   * @param writeRate bytes that come per second
   * @param freeMemory bytes that there is still memory for
   */
  static double flushNeed(double unflushed, double writeRate, double freeMemory) {
    return bounded(unflushed * writeRate / Math.max(1, freeMemory) * MARGIN);
  }

  private void follow(long written, long now) {
    long elapsed = now - lastSample;
    if (sampled && elapsed > 0) {
      double rate = bounded(((double) written - lastWritten) / elapsed * 1e9);
      writeRate += (rate - writeRate) * Math.min(1, elapsed / FOLLOW_NANOS);
    }
    sampled = true;
    lastWritten = written;
    lastSample = now;
  }

  /** Also NaN becomes a number. */
  private static double bounded(double need) {
    return need > 0 ? Math.min(need, MAX_NEED) : 0;
  }

  /** Bytes that the waiting flushes will write. */
  double unflushedBytes() {
    return unflushed;
  }

  /** Bytes that compactions have to read and write until nothing is due. */
  double dueBytes() {
    return dueBytes;
  }

  boolean trimming() {
    return trimming;
  }

  /** Bytes per second that are written to the engine. */
  double writeRate() {
    return writeRate;
  }

  /** Bytes per second that flushes need. */
  double flushNeed() {
    return flushNeed;
  }

  /** Bytes per second, reads and writes, that compactions of level 0 need. */
  double l0Need() {
    return l0Need;
  }
}
