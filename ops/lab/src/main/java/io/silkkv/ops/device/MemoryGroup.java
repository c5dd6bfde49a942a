package io.silkkv.ops.device;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A control group that limits the memory of one process, page cache included. It squeezes only the
 * page cache, and always leaves it a quarter of the budget. So a process whose heap does not fit
 * gets more than the budget, where a fixed limit would kill it. Thread-safe.
 */
public final class MemoryGroup implements AutoCloseable {
  private static final int LEAST_CACHE_PART = 4;

  private final Path proc;
  private final Path group;
  private final boolean versionOne;

  private MemoryGroup(Path proc, Path group, boolean versionOne) {
    this.proc = proc;
    this.group = group;
    this.versionOne = versionOne;
  }

  /**
   * Makes a group without a limit. In version 1 of control groups it lies below this process's own,
   * whose limit still holds. In version 2 it is the {@link ControlGroup} of the same name.
   *
   * @param proc where the process file system is mounted
   * @throws OpsException when this machine or this user cannot limit memory
   */
  public static MemoryGroup create(Path proc, String name) {
    try {
      ControllerGroup made = ControllerGroup.create(proc, "memory", name);
      return new MemoryGroup(proc, made.directory(), made.versionOne());
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--memory: no control group can be made ("
              + e.getMessage()
              + "). Run as root, or leave --memory out",
          e);
    }
  }

  /** Moves a process in. What it has cached before stays outside the limit. */
  public void add(long pid) throws IOException {
    Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
  }

  /**
   * Gives the page cache what the process leaves of a budget. Call it several times a second.
   *
   * @return the bytes that the process may now use in all; 0 if the kernel could not reclaim enough
   *     yet
   */
  public long squeeze(long pid, long budget) throws IOException {
    long anonymous = anonymousBytes(pid);
    long cache = Math.max(budget - anonymous, budget / LEAST_CACHE_PART);
    // The group is not charged with what the process had before it joined.
    long charged = number(group.resolve("memory.stat"), versionOne ? "rss " : "anon ");
    try {
      Files.writeString(
          group.resolve(versionOne ? "memory.limit_in_bytes" : "memory.high"),
          Long.toString(charged + cache));
      return anonymous + cache;
    } catch (IOException busy) {
      return 0;
    }
  }

  /** None for a process that has ended. */
  private long anonymousBytes(long pid) {
    try {
      return number(proc.resolve(pid + "/status"), "RssAnon:") << 10;
    } catch (IOException ended) {
      return 0;
    }
  }

  private static long number(Path file, String field) throws IOException {
    return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }

  @Override
  public String toString() {
    return group.toString();
  }

  /** Removes the group; its process must have ended. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(group);
  }
}
