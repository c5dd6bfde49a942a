package io.silkkv.node.observe.sample;

import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.node.platform.latency.SyncTimes;
import io.silkkv.node.serve.rpc.count.CallCounters;
import java.util.List;
import java.util.Map;

/** Made-up samples of a node without calls. */
public final class Samples {
  private static final CallCounters.Totals NO_CALLS =
      new CallCounters.Totals(Map.of(), 0, Map.of(), 0, Map.of(), 0, 0);

  private Samples() {}

  public static NodeSample of(
      long nanos, boolean overloaded, NodeSample.Cpu cpu, NodeSample.Disk disk) {
    return new NodeSample(nanos, NO_CALLS, overloaded, 0, cpu, disk);
  }

  public static NodeSample.Disk disk(
      SyncTimes syncs, IoStatistics io, IopsStatistics iops, NodeSample.Traffic traffic) {
    return new NodeSample.Disk(
        DiskStatistics.UNKNOWN, syncs.totals(), io, iops, List.of(traffic), 0);
  }
}
