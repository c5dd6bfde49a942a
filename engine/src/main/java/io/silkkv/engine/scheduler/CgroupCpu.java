package io.silkkv.engine.scheduler;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The CPU time that Linux allows this process, and how much of it stays unused. In a container,
 * {@code /proc/stat} shows the host. So under a quota, the unused time is what the cgroup with that
 * quota has left of it. Reads cgroups v1 and v2. Thread-safe.
 */
final class CgroupCpu {
  /** Quotas and CPU sets can change while a container runs. */
  private static final long REFRESH_NANOS = 10_000_000_000L;

  private static final Pattern SPACE = Pattern.compile("\\s+");

  /** A cgroup's name within its hierarchy, and the directory with its files. */
  private record Cgroup(Path name, Path directory) {}

  /** A cgroup that may have a quota, and its CPU time in nanoseconds; below 0 when unknown. */
  private record Level(Path directory, LongSupplier used) {}

  private final Path root;
  private final CpuClock machine;
  private final LongSupplier nanoTime;
  private final long onlineCpus;

  /** The lines that name the cgroups of the process, which can be moved while it runs. */
  @GuardedBy("this")
  private List<String> membership = List.of();

  /** The cgroup of the process and its ancestors. */
  @GuardedBy("this")
  private final List<Level> levels = new ArrayList<>();

  @GuardedBy("this")
  private long refreshedAt;

  @GuardedBy("this")
  private double limit;

  /**
   * The level with the lowest quota; null if none is below the CPUs that the process may run on.
   */
  @GuardedBy("this")
  private @Nullable Level limiting;

  /** The limiting cgroup's CPU time, or else the machine's idle time; below 0 before the first. */
  @GuardedBy("this")
  private long lastReading = -1;

  @GuardedBy("this")
  private long lastReadAt;

  @GuardedBy("this")
  private long idle;

  /**
   * @param root the directory that has {@code proc} and {@code sys}
   */
  CgroupCpu(Path root, CpuClock machine, LongSupplier nanoTime) {
    this.root = root;
    this.machine = machine;
    this.nanoTime = nanoTime;
    this.refreshedAt = nanoTime.getAsLong() - REFRESH_NANOS;
    this.onlineCpus = lines("proc/stat").stream().filter(line -> line.matches("cpu\\d.*")).count();
  }

  @GuardedBy("this")
  private void findLevels() {
    levels.clear();
    for (Cgroup group : cgroups("")) {
      Path statistics = group.directory().resolve("cpu.stat");
      levels.add(new Level(group.directory(), () -> 1000 * number(statistics, 1)));
    }
    List<Cgroup> accounts = cgroups("cpuacct");
    for (Cgroup group : cgroups("cpu")) {
      // Version 1 may count the time in another hierarchy, which need not have the same groups.
      Optional<LongSupplier> used =
          accounts.stream()
              .filter(account -> account.name().equals(group.name()))
              .findFirst()
              .map(account -> () -> number(account.directory().resolve("cpuacct.usage"), 0));
      levels.add(new Level(group.directory(), used.orElse(machine.process())));
    }
  }

  /** The CPUs that the process can keep busy at most, as read lately; 0 when unknown. */
  synchronized double limit() {
    long now = nanoTime.getAsLong();
    if (now - refreshedAt < REFRESH_NANOS) {
      return limit;
    }
    refreshedAt = now;
    return readLimit();
  }

  /** As {@link #limit}, but of this moment. */
  synchronized double readLimit() {
    List<String> cgroups = lines("proc/self/cgroup");
    if (!cgroups.equals(membership)) {
      membership = cgroups;
      findLevels();
    }
    Level before = limiting;
    limit = (double) allowedCpus();
    limiting = null;
    for (Level level : levels) {
      double quota = quota(level.directory());
      if (quota < limit) {
        limit = quota;
        limiting = level;
      }
    }
    if (!Objects.equals(before, limiting)) {
      lastReading = -1;
    }
    return limit;
  }

  /** Nanoseconds of CPU time that the process could have used in addition; below 0 when unknown. */
  synchronized long idle() {
    double cores = limit();
    long now = nanoTime.getAsLong();
    long reading = (limiting == null ? machine.idle() : limiting.used()).getAsLong();
    if (reading >= 0 && lastReading >= 0) {
      long growth = reading - lastReading;
      idle += Math.max(0, limiting == null ? growth : (long) (cores * (now - lastReadAt)) - growth);
    }
    lastReading = reading;
    lastReadAt = now;
    return reading < 0 ? -1 : idle;
  }

  /** The affinity mask may include CPUs that a virtual machine does not have yet. */
  private long allowedCpus() {
    String label = "Cpus_allowed:";
    for (String line : lines("proc/self/status")) {
      if (line.startsWith(label)) {
        var digits = line.chars().skip(label.length()).map(digit -> Character.digit(digit, 16));
        return Math.min(onlineCpus, digits.filter(bits -> bits > 0).map(Integer::bitCount).sum());
      }
    }
    return onlineCpus;
  }

  /** In CPUs; infinite for a cgroup without a quota. */
  private static double quota(Path directory) {
    Path max = directory.resolve("cpu.max");
    boolean v2 = Files.exists(max);
    long quota = v2 ? number(max, 0) : number(directory.resolve("cpu.cfs_quota_us"), 0);
    long period = v2 ? number(max, 1) : number(directory.resolve("cpu.cfs_period_us"), 0);
    return quota > 0 && period > 0 ? (double) quota / period : Double.POSITIVE_INFINITY;
  }

  /**
   * The cgroup of the process and those ancestors that are mounted.
   *
   * @param controller of version 1; empty for version 2
   */
  @GuardedBy("this")
  private List<Cgroup> cgroups(String controller) {
    Optional<Path> own =
        membership.stream()
            .map(line -> line.split(":", 3))
            .filter(fields ->
                fields.length == 3 && List.of(fields[1].split(",", -1)).contains(controller))
            .map(fields -> Path.of(fields[2]))
            .findFirst();
    String type = controller.isEmpty() ? "cgroup2 .*" : "cgroup .*," + controller + "(,.*)?";
    List<Cgroup> found = new ArrayList<>();
    for (String mount : lines("proc/self/mountinfo")) {
      if (own.isPresent() && mount.matches("(\\S+ ){6,}- " + type)) {
        String[] fields = mount.split(" ", -1);
        Path top = Path.of(fields[3]);
        Path mountPoint = root.resolve(fields[4].substring(1));
        for (Path name = own.get(); name != null && name.startsWith(top); name = name.getParent()) {
          found.add(new Cgroup(name, mountPoint.resolve(top.relativize(name))));
        }
      }
    }
    return found;
  }

  /** A word near the start of a file; -1 if the file is absent or the word is no number. */
  private static long number(Path file, int word) {
    try {
      String[] words = SPACE.split(CpuClock.head(file), word + 2);
      return word < words.length ? Long.parseLong(words[word]) : -1;
    } catch (IOException | NumberFormatException e) {
      return -1;
    }
  }

  /** Empty on a system without that file. */
  private List<String> lines(String file) {
    try {
      return Files.readAllLines(root.resolve(file), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return List.of();
    }
  }
}
