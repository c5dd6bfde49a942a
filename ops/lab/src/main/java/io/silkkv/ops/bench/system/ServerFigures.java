package io.silkkv.ops.bench.system;

import io.silkkv.ops.bench.load.ProcessWatch;
import io.silkkv.ops.bench.load.figures.ProcessFigures;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * What server processes have used so far, all together.
 *
 * @param cpuSeconds NaN when a process is gone or the operating system does not tell
 * @param peakRssBytes sum of the most that each had resident; -1 when unknown
 * @param threads that run now; NaN when unknown
 * @param compilerSeconds the part of the CPU time that JIT compilers took; NaN when unknown
 */
public record ServerFigures(
    double cpuSeconds, long peakRssBytes, double threads, double compilerSeconds) {
  /** Linux tells the times of threads in these. */
  private static final double TICKS_PER_SECOND = 100;

  /** Of the fields behind a thread's name; its system time is the next. */
  private static final int USER_TIME = 11;

  /** What was used since an earlier look; memory and threads are those of now. */
  public ServerFigures since(ServerFigures earlier) {
    return new ServerFigures(
        cpuSeconds - earlier.cpuSeconds,
        peakRssBytes,
        threads,
        Math.max(0, compilerSeconds - earlier.compilerSeconds));
  }

  public ProcessFigures process() {
    return new ProcessFigures(cpuSeconds, peakRssBytes, -1, -1, compilerSeconds);
  }

  public static ServerFigures read(List<Long> pids) {
    double cpu = 0;
    long peak = 0;
    double threads = 0;
    double compilers = 0;

    for (long pid : pids) {
      cpu +=
          ProcessHandle.of(pid)
              .flatMap(process -> process.info().totalCpuDuration())
              .map(Duration::toNanos)
              .map(nanos -> nanos / 1e9)
              .orElse(Double.NaN);
      long ownKib = number(pid, "status", "VmHWM:");
      peak = ownKib < 0 || peak < 0 ? -1 : peak + (ownKib << 10);
      long ownThreads = number(pid, "status", "Threads:");
      threads += ownThreads < 0 ? Double.NaN : (double) ownThreads;
      compilers += compilerSeconds(pid);
    }
    return new ServerFigures(cpu, peak, threads, compilers);
  }

  /** Misses threads that have ended, as a JVM lets extra ones do on many CPUs. */
  private static double compilerSeconds(long pid) {
    File[] threads = Path.of("/proc", String.valueOf(pid), "task").toFile().listFiles();
    if (threads == null) {
      return Double.NaN;
    }
    return Stream.of(threads).mapToLong(ServerFigures::compilerTicks).sum() / TICKS_PER_SECOND;
  }

  private static long compilerTicks(File thread) {
    try {
      String stat = Files.readString(thread.toPath().resolve("stat"), StandardCharsets.ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return stat.contains(" CompilerThre)")
          ? Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[USER_TIME + 1])
          : 0;
    } catch (IOException ended) {
      return 0;
    }
  }

  private static long number(long pid, String file, String field) {
    return ProcessWatch.number(Path.of("/proc", String.valueOf(pid), file), field);
  }
}
