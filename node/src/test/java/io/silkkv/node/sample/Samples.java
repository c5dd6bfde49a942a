package io.silkkv.node.sample;

import io.silkkv.engine.api.IoFigures;
import io.silkkv.engine.api.IopsFigures;
import io.silkkv.node.latency.SyncTimes;
import io.silkkv.node.rpc.count.CallCounters;
import io.silkkv.node.storage.DiskFigures;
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
      SyncTimes syncs, IoFigures io, IopsFigures iops, NodeSample.Traffic traffic) {
    return new NodeSample.Disk(DiskFigures.UNKNOWN, syncs.totals(), io, iops, List.of(traffic), 0);
  }
}
