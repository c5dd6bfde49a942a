package io.silkkv.engine.scheduler;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Processor time used so far, in nanoseconds.
 *
 * @param process of all threads of this process; below 0 when the system does not tell
 * @param thread of the calling thread
 * @param waited for how long the calling thread could run and got no processor; 0 when unknown
 * @param idle for how long processors that the process may use had nothing to do; below 0 when
 *     unknown
 * @param limit the CPUs that quota and affinity allow the process; 0 when unknown
 */
public record CpuClock(
    LongSupplier process,
    LongSupplier thread,
    LongSupplier waited,
    LongSupplier idle,
    DoubleSupplier limit) {
  private static final Path MACHINE = Path.of("/proc/stat");
  private static final long TICK_NANOS = 10_000_000;
  private static final Pattern SPACES = Pattern.compile(" +");

  /** Enough for a name and five numbers of 20 digits. */
  private static final int HEAD_BYTES = 128;

  private static final Path STATISTICS = Path.of("/proc/thread-self/schedstat");

  /** Clocks that know of nothing else. */
  public CpuClock(LongSupplier process, LongSupplier thread) {
    this(process, thread, () -> 0, () -> -1, () -> 0);
  }

  /** The clocks of the virtual machine. */
  public static CpuClock system() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    boolean known = threads.isCurrentThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled();
    if (known
        && ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system) {
      LongSupplier waited = Files.isReadable(STATISTICS) ? CpuClock::readWaited : () -> 0;
      return new CpuClock(
          system::getProcessCpuTime,
          threads::getCurrentThreadCpuTime,
          waited,
          Files.isReadable(MACHINE) ? CpuClock::readIdle : () -> -1,
          () -> 0);
    }
    return unknown();
  }

  /** These clocks, with the limit and the idle time of this process's cgroup if it has a quota. */
  public CpuClock withinCgroup(LongSupplier nanoTime) {
    CgroupCpu allowance = new CgroupCpu(Path.of("/"), this, nanoTime);
    return new CpuClock(process, thread, waited, allowance::idle, allowance::limit);
  }

  /** The CPUs that quota and affinity allow this process, read at each call; 0 when unknown. */
  public static DoubleSupplier currentLimit() {
    return new CgroupCpu(Path.of("/"), unknown(), () -> 0)::readLimit;
  }

  /** The JDK's readers would allocate 8 to 24 KiB of buffers for each poll. */
  static String head(Path file) throws IOException {
    try (InputStream in = new FileInputStream(file.toFile())) {
      byte[] bytes = new byte[HEAD_BYTES];
      return new String(bytes, 0, Math.max(0, in.read(bytes)), StandardCharsets.US_ASCII);
    }
  }

  private static long readWaited() {
    try {
      return waitedIn(head(STATISTICS));
    } catch (IOException e) {
      return 0;
    }
  }

  /** Linux states time on a processor, time waited for one, and time slices. */
  static long waitedIn(String statistics) {
    String[] fields = statistics.split(" ", 3);
    try {
      return fields.length < 3 ? 0 : Long.parseLong(fields[1]);
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  private static long readIdle() {
    try {
      return idleIn(head(MACHINE));
    } catch (IOException e) {
      return -1;
    }
  }

  /**
   * Linux states ticks in user code, in nice user code, in the kernel, idle, and idle with I/O
   * under way.
   */
  static long idleIn(String line) {
    String[] ticks = SPACES.split(line, 7);
    try {
      return ticks.length < 6
          ? -1
          : TICK_NANOS * (Long.parseLong(ticks[4]) + Long.parseLong(ticks[5]));
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  /** Clocks that tell nothing: processor time is not limited then. */
  public static CpuClock unknown() {
    return new CpuClock(() -> -1, () -> 0);
  }
}
