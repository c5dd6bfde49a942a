package io.silkkv.node.observe.sample;

import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.engine.io.IoClass;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.node.platform.latency.SyncTimes;
import io.silkkv.node.serve.rpc.count.CallCounters;
import java.util.List;
import java.util.function.Predicate;

/**
 * A node's statistics at one moment. Counts are totals since its start, so a reader takes the
 * difference of two samples, and no reader takes anything from another. Immutable.
 *
 * @param nanos when it was taken, by the node's clock
 * @param overloaded whether calls have lately waited long or were shed
 * @param applyLagMillis the longest that a committed entry of any group has waited to be applied
 */
public record NodeSample(
    long nanos,
    CallCounters.Totals calls,
    boolean overloaded,
    long applyLagMillis,
    Cpu cpu,
    Disk disk) {
  /**
   * The CPUs.
   *
   * @param usedNanos by the process; below 0 when unknown
   * @param idleNanos of the machine; below 0 when unknown
   * @param limit how many its quota and affinity allow the process
   */
  public record Cpu(long usedNanos, long idleNanos, double limit) {}

  /**
   * The disks and their scheduler.
   *
   * @param syncs of the Raft logs
   * @param traffic one for each {@link IoClass}, in their order
   * @param dueBytes what compactions have to read and write
   */
  public record Disk(
      DiskStatistics statistics,
      SyncTimes.Totals syncs,
      IoStatistics io,
      IopsStatistics iops,
      List<Traffic> traffic,
      long dueBytes) {
    /** Read and written by some classes. */
    public long bytes(Predicate<IoClass> counted) {
      long sum = 0;
      for (Traffic each : traffic) {
        sum += counted.test(each.why) ? each.readBytes + each.writtenBytes : 0;
      }
      return sum;
    }
  }

  /** What has moved for one purpose. That of replication is traffic of the network. */
  public record Traffic(IoClass why, long readBytes, long writtenBytes) {}
}
