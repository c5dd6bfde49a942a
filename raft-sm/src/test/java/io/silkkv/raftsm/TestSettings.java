package io.silkkv.raftsm;

import io.silkkv.raftsm.log.KeptLog;
import io.silkkv.raftsm.options.RaftSettings;
import java.time.Duration;

/** Variations of {@link RaftSettings}. */
final class TestSettings {
  private TestSettings() {}

  static RaftSettings withElectionTimeouts(RaftSettings base, Duration min, Duration max) {
    return new RaftSettings(
        min,
        max,
        base.leaseRatio(),
        base.readTimeout(),
        base.entryBytes(),
        base.segmentBytes(),
        base.preservedEntries(),
        base.keptLog());
  }

  /** Quick elections, and a log that is purged as soon as it is flushed. */
  static RaftSettings keepingNoLog() {
    return keepingNoLog(RaftSettings.defaults().segmentBytes());
  }

  static RaftSettings keepingNoLog(int segmentBytes) {
    RaftSettings base = HostCluster.fast();
    return new RaftSettings(
        base.electionTimeoutMin(),
        base.electionTimeoutMax(),
        base.leaseRatio(),
        base.readTimeout(),
        base.entryBytes(),
        segmentBytes,
        0,
        KeptLog.NONE);
  }
}
