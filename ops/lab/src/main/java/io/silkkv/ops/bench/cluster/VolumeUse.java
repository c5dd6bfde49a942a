package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.ops.device.BlockDevice;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/**
 * Totals of a system whose members have volumes of their own, at one moment. They show whether disk
 * or CPU runs out, and whether SilkKV's I/O scheduler counts what the kernel does.
 *
 * @param countedBytes C and background I/O, by the schedulers; 0 for a system that does not tell,
 *     as is the next
 */
record VolumeUse(
    long nanos,
    CpuTicks cpu,
    BlockDevice.Traffic devices,
    double countedBytes,
    double countedRequests) {
  /**
   * @param asks whether the schedulers are asked for their counts
   */
  static VolumeUse read(ClusterSystem system, long nanos, boolean asks)
      throws IOException, InterruptedException {
    return new VolumeUse(
        nanos,
        CpuTicks.read(),
        BlockDevice.traffic(system.dataDirectories()),
        asks && system instanceof SilkSystem silk ? silk.sum("silkkv_io_counted_bytes_total") : 0,
        asks && system instanceof SilkSystem silk
            ? silk.sum("silkkv_io_counted_requests_total")
            : 0);
  }

  Map<Metric, Double> since(VolumeUse earlier) {
    BlockDevice.Traffic carried = devices.since(earlier.devices);
    double memberSeconds = ClusterSystem.MEMBERS * (nanos - earlier.nanos) / 1e9;
    Map<Metric, Double> statistics = new EnumMap<>(cpu.since(earlier.cpu));
    statistics.put(Metric.DEVICE_IOPS, carried.requests() / memberSeconds);
    statistics.put(Metric.DEVICE_BYTES_PER_S, carried.bytes() / memberSeconds);
    if (countedBytes > 0) {
      statistics.put(
          Metric.COUNTED_REQUESTS,
          (countedRequests - earlier.countedRequests) / carried.requests());
      statistics.put(Metric.COUNTED_BYTES, (countedBytes - earlier.countedBytes) / carried.bytes());
    }
    return statistics;
  }
}
