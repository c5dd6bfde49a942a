package io.silkkv.node.observe.health;

import io.silkkv.node.platform.disk.ReadTimes;
import java.util.Map;

/**
 * What the {@link SlowNodeDetector} needs of the half second between two samples. Delays are in
 * milliseconds.
 *
 * @param timer how late its timer fired on average
 * @param pause how late it fired at most
 * @param loopLag how late the timers of its event loops fired at most
 * @param logSync duration of the log syncs that ended; {@link #NONE} without any
 * @param diskProbe duration of the last probe, or of the one under way, or of a call that hangs
 * @param overLimit whether a volume exceeds {@code node.disk-slow-millis}
 * @param reads those of SST and blob files
 * @param hang a disk call that holds up work, in words; empty without any
 * @param groups whether it refuses their writes, by number
 */
record HealthSample(
    int timer,
    int pause,
    int loopLag,
    int logSync,
    int diskProbe,
    boolean overLimit,
    ReadTimes.Statistics reads,
    Load load,
    String hang,
    Map<Long, WriteRefusals.State> groups) {
  static final int NONE = -1;

  /**
   * Work that causes delays on a healthy node too.
   *
   * @param disk the node uses much of its disk's bandwidth or IOPS
   * @param process it uses much of its processors
   * @param machine the machine has next to no idle CPU
   * @param overloaded its calls have lately waited long or were shed
   * @param usedCpus how many CPUs it has kept busy on average
   * @param allowedCpus how many its quota and affinity allow
   */
  record Load(
      boolean disk,
      boolean process,
      boolean machine,
      boolean overloaded,
      double usedCpus,
      double allowedCpus) {
    static final Load LIGHT = new Load(false, false, false, false, 0, 1);
  }
}
