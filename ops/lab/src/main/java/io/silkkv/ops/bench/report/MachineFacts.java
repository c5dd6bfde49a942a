package io.silkkv.ops.bench.report;

import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The machine that the statistics come from.
 *
 * @param cores processors that the benchmark may use
 * @param memoryBytes all of the machine's memory; -1 where it does not tell
 * @param cpu the processor's name; empty where it does not tell
 * @param kernel operating system with its version
 * @param jdk Java with its version
 * @param deviceBytesPerS the limit of each device; 0 for none
 */
public record MachineFacts(
    int cores, long memoryBytes, String cpu, String kernel, String jdk, long deviceBytesPerS) {

  /** The facts of this machine, as the process sees it. */
  public static MachineFacts read(long deviceBytesPerS) {
    String kibibytes = field(Path.of("/proc/meminfo"), "MemTotal").replaceAll("[^0-9]", "");
    return new MachineFacts(
        Runtime.getRuntime().availableProcessors(),
        kibibytes.isEmpty() ? -1 : Long.parseLong(kibibytes) << 10,
        field(Path.of("/proc/cpuinfo"), "model name"),
        System.getProperty("os.name") + " " + System.getProperty("os.version"),
        System.getProperty("java.vm.name") + " " + System.getProperty("java.version"),
        deviceBytesPerS);
  }

  /** The sentence below a table of the manual, with the versions of the peers. */
  public String measuredOn(String started, List<SystemFacts> systems) {
    Stream<String> software =
        Stream.concat(
            Stream.of(kernel, jdk), systems.stream().flatMap(SystemFacts::release).distinct());
    return String.format(
        Locale.ROOT,
        "Measured on %s with %s (%s) and %.0f GiB of memory: %s.",
        started.replaceFirst("T.*", ""),
        Plural.of(cores, "CPU"),
        cpu,
        (double) memoryBytes / (1 << 30),
        software.collect(Collectors.joining(", ")));
  }

  /** The first value of a {@code name: value} file; empty without the file or the name. */
  private static String field(Path file, String name) {
    try (Stream<String> lines = Files.lines(file)) {
      return lines
          .filter(line -> line.startsWith(name))
          .map(line -> line.substring(line.indexOf(':') + 1).strip())
          .findFirst()
          .orElse("");
    } catch (IOException notLinux) {
      return "";
    }
  }
}
