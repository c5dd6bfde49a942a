package io.silkkv.ops.device;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Threads that would disturb what is measured if the kernel treated them like all others. On few
 * processors an operation may find one of them in its way, or wait for one that waits for a
 * processor itself, up to a tick of the kernel, of 4 ms. Another priority would not do: whoever
 * runs keeps the processor for a while, whatever its priority, but for some classes of threads.
 * Linux only. Thread-safe: they may also be released when the process is told to end.
 */
public final class ScheduledThreads {
  /** When threads run. */
  private enum Priority {
    WHEN_NO_OTHER_DOES("--idle", "0", "when no other thread does"),
    LIKE_ALL_OTHERS("--other", "0", "like all others"),
    /** FIFO, which the threads that they start do not inherit. */
    BEFORE_ALL_OTHERS("-fR", "1", "before all others");

    private final String policy;
    private final String level;
    private final String text;

    Priority(String policy, String level, String text) {
      this.policy = policy;
      this.level = level;
      this.text = text;
    }
  }

  private final Path directory;
  private final String names;
  private final Priority priority;

  /** Those that were looked at, of this kind or not. */
  @GuardedBy("this")
  private final Set<Path> known = new HashSet<>();

  @GuardedBy("this")
  private final List<Path> arranged = new ArrayList<>();

  @GuardedBy("this")
  private @Nullable String complaint;

  /**
   * @param directory where the kernel shows them, each with its name in {@code comm}
   * @param names a regular expression
   */
  private ScheduledThreads(Path directory, String names, Priority priority) {
    this.directory = directory;
    this.names = names;
    this.priority = priority;
  }

  /**
   * Those in which a JVM compiles. They go on for minutes after a start, with less and less to do:
   * a system in Java would be measured with its start, and one in C++ without.
   *
   * @param tasks of the JVM, {@code /proc/self/task}
   */
  public static ScheduledThreads ofCompiler(Path tasks) {
    // Linux cuts names of threads to 15 characters.
    return new ScheduledThreads(tasks, "C[12] Compiler.*", Priority.WHEN_NO_OTHER_DOES);
  }

  /**
   * The optimizing compiler alone, for a JVM on saturated CPUs. If the quick compiler starved too,
   * new code would stay interpreted.
   */
  public static ScheduledThreads ofOptimizer(Path tasks) {
    return new ScheduledThreads(tasks, "C2 Compiler.*", Priority.WHEN_NO_OTHER_DOES);
  }

  /**
   * The threads of a load generator that send calls when they are due. A real client does not wait
   * for a server's CPU. Only for loads that leave these threads mostly idle.
   */
  public static ScheduledThreads ofSenders(Path tasks) {
    return new ScheduledThreads(tasks, "load-[0-9]+", Priority.BEFORE_ALL_OTHERS);
  }

  /**
   * Those of the kernel that read and write what is behind a loop device. A disk needs no processor
   * for that, and interrupts whoever has one when it is done.
   *
   * @param processes {@code /proc}
   */
  public static ScheduledThreads ofLoopDevices(Path processes) {
    return new ScheduledThreads(processes, "kworker/u.*", Priority.BEFORE_ALL_OTHERS);
  }

  /** Arranges it for those that are new since the last call. */
  public synchronized void arrange() throws IOException, InterruptedException {
    for (Path thread : unknown()) {
      if (name(thread).matches(names)) {
        try {
          schedule(thread, priority);
          arranged.add(thread);
        } catch (OpsException e) {
          complaint = e.getMessage();
        }
      }
    }
  }

  /** How they run now, for the notes of the run. */
  public synchronized String state() {
    if (complaint != null) {
      return Priority.LIKE_ALL_OTHERS.text + ": " + complaint;
    }
    return arranged.isEmpty()
        ? Priority.LIKE_ALL_OTHERS.text + ": " + directory + " shows none"
        : priority.text;
  }

  /** They run like all others again. */
  public synchronized void release() throws InterruptedException {
    for (Path thread : arranged) {
      schedule(thread, Priority.LIKE_ALL_OTHERS);
    }
    arranged.clear();
  }

  private static void schedule(Path thread, Priority priority) throws InterruptedException {
    try {
      String id = thread.getFileName().toString();
      SystemTools.run(List.of("chrt", priority.policy, "--pid", priority.level, id));
    } catch (OpsException e) {
      // Some end when there is nothing to do for them.
      if (Files.exists(thread)) {
        throw e;
      }
    }
  }

  @GuardedBy("this")
  private List<Path> unknown() throws IOException {
    Set<Path> present = new HashSet<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> threads = Files.newDirectoryStream(directory, "[0-9]*")) {
        threads.forEach(present::add);
      }
    }
    List<Path> unknown = new ArrayList<>(present);
    unknown.removeAll(known);
    known.clear();
    known.addAll(present);
    return unknown;
  }

  private static String name(Path thread) throws IOException {
    try {
      return Files.readString(thread.resolve("comm")).strip();
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return "";
    }
  }
}
