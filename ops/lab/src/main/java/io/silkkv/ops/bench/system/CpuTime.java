package io.silkkv.ops.bench.system;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The CPU time that server processes have used so far, all together; NaN when one is gone.
 *
 * @param compilerSeconds the part of it that JIT compilers took
 */
public record CpuTime(double cpuSeconds, double compilerSeconds) {
  /** Linux tells the times of threads in these. */
  private static final double TICKS_PER_SECOND = 100;

  /** Of the fields behind a thread's name; its system time is the next. */
  private static final int USER_TIME = 11;

  /** What was used since an earlier sample. */
  public CpuTime since(CpuTime earlier) {
    return new CpuTime(
        cpuSeconds - earlier.cpuSeconds, Math.max(0, compilerSeconds - earlier.compilerSeconds));
  }

  public static CpuTime read(List<Long> pids) {
    return new CpuTime(
        pids.stream().mapToDouble(CpuTime::cpuSeconds).sum(),
        pids.stream().mapToDouble(CpuTime::compilerSeconds).sum());
  }

  private static double cpuSeconds(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .map(time -> time.toNanos() / 1e9)
        .orElse(Double.NaN);
  }

  /** Misses threads that have ended, as a JVM lets extra ones do on many CPUs. */
  private static double compilerSeconds(long pid) {
    File[] threads = Path.of("/proc", String.valueOf(pid), "task").toFile().listFiles();
    if (threads == null) {
      return Double.NaN;
    }
    return Stream.of(threads).mapToLong(CpuTime::compilerTicks).sum() / TICKS_PER_SECOND;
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
}
