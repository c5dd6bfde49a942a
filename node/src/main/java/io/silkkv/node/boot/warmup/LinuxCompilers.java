package io.silkkv.node.boot.warmup;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.silkkv.engine.io.LibcFunction;
import io.silkkv.raftsm.runtime.Threads;
import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Finds HotSpot's compiler threads in {@code /proc}, and moves them into and out of {@code
 * SCHED_IDLE}. Those that start later inherit the policy, because a compiler thread starts them.
 * For one thread at a time.
 */
final class LinuxCompilers implements Compilers {
  private static final Path OWN_THREADS = Path.of("/proc/self/task");

  private static final int SCHED_OTHER = 0;
  private static final int SCHED_IDLE = 5;
  private static final long TICK_NANOS = 10_000_000;

  /** Of the fields behind a thread's name; its system time is the next. */
  private static final int USER_TIME = 11;

  /** The kernel cuts a name after 15 bytes. */
  private static final String NAME_END = " CompilerThre) ";

  /** As of the last change. The first thread of each compiler never ends. */
  private List<Integer> ids = List.of();

  /**
   * Whether a thread can leave {@code SCHED_IDLE} again, which takes {@code RLIMIT_NICE} or {@code
   * CAP_SYS_NICE}. A spare thread tries it.
   */
  static CompletableFuture<Boolean> areAllowed() {
    return CompletableFuture.supplyAsync(
            () ->
                Files.isDirectory(OWN_THREADS)
                    && policyOf(0) == SCHED_OTHER
                    && schedule(0, SCHED_IDLE)
                    && schedule(0, SCHED_OTHER),
            task -> Threads.thread("silkkv-priority-probe", task).start())
        .exceptionally(unlinked -> false);
  }

  @Override
  public boolean haveWork() {
    return ids.stream().anyMatch(id -> statusOf(id).startsWith("R"));
  }

  @Override
  public long cpuNanos() {
    long ticks = 0;
    for (int id : ids) {
      String[] fields = statusOf(id).split(" ", -1);
      if (fields.length > USER_TIME + 1) {
        ticks += Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[USER_TIME + 1]);
      }
    }
    return ticks * TICK_NANOS;
  }

  @Override
  public void setYielding(boolean yielding) {
    ids =
        Stream.of(Objects.requireNonNullElse(OWN_THREADS.toFile().listFiles(), new File[0]))
            .map(thread -> Integer.valueOf(thread.getName()))
            .filter(id -> !statusOf(id).isEmpty())
            .toList();
    ids.forEach(id -> schedule(id, yielding ? SCHED_IDLE : SCHED_OTHER));
  }

  /** The fields behind the name; empty for any other thread, and for one that has ended. */
  private String statusOf(int id) {
    try {
      String line =
          Files.readString(OWN_THREADS.resolve(id + "/stat"), StandardCharsets.ISO_8859_1);
      int name = line.indexOf(NAME_END);
      return name < 0 ? "" : line.substring(name + NAME_END.length());
    } catch (IOException ended) {
      return "";
    }
  }

  /** Thread 0 is the caller. */
  private static long policyOf(int id) {
    return Calls.GET_SCHEDULER.call(id);
  }

  private static boolean schedule(int id, int policy) {
    try (Arena arena = Arena.ofConfined()) {
      return Calls.SET_SCHEDULER.call(id, policy, arena.allocateFrom(JAVA_INT, 0)) == 0;
    }
  }

  /** Linked at their first use, because other systems lack them. */
  private static final class Calls {
    static final LibcFunction GET_SCHEDULER =
        LibcFunction.of("sched_getscheduler", JAVA_INT, JAVA_INT);
    static final LibcFunction SET_SCHEDULER =
        LibcFunction.of("sched_setscheduler", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS);

    private Calls() {}
  }
}
