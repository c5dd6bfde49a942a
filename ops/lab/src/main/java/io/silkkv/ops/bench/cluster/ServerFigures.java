package io.silkkv.ops.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * What server processes have used so far, all together.
 *
 * @param cpuSeconds NaN when a process is gone or the operating system does not tell
 * @param peakRssBytes sum of the most that each had resident; -1 when unknown
 * @param threads that run now; NaN when unknown
 */
record ServerFigures(double cpuSeconds, long peakRssBytes, double threads) {

  /** What was used since an earlier look; memory and threads are those of now. */
  ServerFigures since(ServerFigures earlier) {
    return new ServerFigures(cpuSeconds - earlier.cpuSeconds, peakRssBytes, threads);
  }

  static ServerFigures read(List<Long> pids) throws IOException {
    double cpu = 0;
    long peak = 0;
    double threads = 0;
    for (long pid : pids) {
      cpu +=
          ProcessHandle.of(pid)
              .flatMap(process -> process.info().totalCpuDuration())
              .map(Duration::toNanos)
              .map(nanos -> nanos / 1e9)
              .orElse(Double.NaN);
      long ownKib = status(pid, "VmHWM:");
      peak = ownKib < 0 || peak < 0 ? -1 : peak + (ownKib << 10);
      long ownThreads = status(pid, "Threads:");
      threads += ownThreads < 0 ? Double.NaN : (double) ownThreads;
    }
    return new ServerFigures(cpu, peak, threads);
  }

  private static long status(long pid, String field) throws IOException {
    Path status = Path.of("/proc", String.valueOf(pid), "status");
    if (!Files.exists(status)) {
      return -1;
    }
    for (String line : Files.readAllLines(status)) {
      if (line.startsWith(field)) {
        return Long.parseLong(line.replaceAll("[^0-9]", ""));
      }
    }
    return -1;
  }
}
