package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.frame.Sampler;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.device.MemoryGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * Holds each member of a system to the scenario's {@code memory}, if that is given. For one thread.
 */
public final class MemoryLimit {
  private static final int SQUEEZES_PER_SECOND = 4;

  private final ClusterSystem system;
  private final long bytes;
  private final List<MemoryGroup> groups = new ArrayList<>();

  /**
   * Make it before the system starts, so that its groups are removed after their processes.
   *
   * @param bytes 0 for no limit
   */
  MemoryLimit(Testbed testbed, ClusterSystem system, long bytes) throws IOException {
    this.system = system;
    this.bytes = bytes;
    for (int member = 0; bytes > 0 && member < system.members(); member++) {
      groups.add(testbed.memoryGroup("-" + member));
    }
  }

  /** Counts what the running processes cache from now on. */
  void join() throws IOException {
    for (int member = 0; member < groups.size(); member++) {
      groups.get(member).add(system.pid(member));
    }
  }

  /**
   * Keeps the limits current until it is closed. Each sample is the largest member's limit, or 0
   * without one.
   */
  public Sampler<Long> enforce() throws IOException {
    List<Long> pids = system.pids();
    // The first one may have gigabytes to reclaim, which no load should wait for.
    long _ = squeeze(pids);
    return new Sampler<>(SQUEEZES_PER_SECOND, () -> squeeze(pids));
  }

  private long squeeze(List<Long> pids) throws IOException {
    LongSummaryStatistics limits = new LongSummaryStatistics();
    for (int member = 0; member < groups.size(); member++) {
      limits.accept(groups.get(member).squeeze(pids.get(member), bytes));
    }
    return groups.isEmpty() || limits.getMin() == 0 ? 0 : limits.getMax();
  }
}
