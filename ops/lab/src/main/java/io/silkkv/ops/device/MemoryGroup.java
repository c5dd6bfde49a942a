package io.silkkv.ops.device;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A control group that limits the memory of one process, page cache included. It squeezes only the
 * page cache, and always leaves it a quarter of the budget. So a process whose heap does not fit
 * gets more than the budget, where a fixed limit would kill it. Thread-safe.
 */
public final class MemoryGroup extends ControllerGroup {
  private static final int MIN_CACHE_PART = 4;

  private final Path proc;

  /** Makes a group without a limit, where the process file system is mounted at a path. */
  public MemoryGroup(Path proc, String name) {
    super(place(proc, "memory", name, "memory"));
    this.proc = proc;
  }

  /**
   * Gives the page cache what the process leaves of a budget. Call it several times a second.
   *
   * @return the bytes that the process may now use in all; 0 if the kernel could not reclaim enough
   *     yet
   */
  public long squeeze(long pid, long budget) throws IOException {
    long anonymous = anonymousBytes(pid);
    long cache = Math.max(budget - anonymous, budget / MIN_CACHE_PART);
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
}
