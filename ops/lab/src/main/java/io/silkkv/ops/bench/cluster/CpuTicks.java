package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.report.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The time of all CPUs of this machine since it started. Linux only.
 *
 * @param idle includes waits for I/O
 * @param stolen by the host of a virtual machine
 */
public record CpuTicks(long all, long idle, long stolen) {
  public static CpuTicks read() throws IOException {
    return parse(Files.readAllLines(Path.of("/proc/stat")).get(0));
  }

  /**
   * The fields are user, nice, system, idle, iowait, irq, softirq and steal. Later ones are parts
   * of the first two.
   */
  static CpuTicks parse(String line) {
    long[] ticks =
        Stream.of(line.split(" +")).skip(1).limit(8).mapToLong(Long::parseLong).toArray();
    return new CpuTicks(LongStream.of(ticks).sum(), ticks[3] + ticks[4], ticks[7]);
  }

  public Map<Metric, Double> since(CpuTicks earlier) {
    double percent = (all - earlier.all) / 100.0;
    return Map.of(
        Metric.CPU_IDLE_PERCENT,
        (idle - earlier.idle) / percent,
        Metric.CPU_STOLEN_PERCENT,
        (stolen - earlier.stolen) / percent);
  }
}
