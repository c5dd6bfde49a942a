package io.silkkv.ops.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Wall clocks of processes that differ from the machine's, by libfaketime: a library that the
 * processes load before all others and that reads a file to know how late it is. Monotonic clocks
 * are left alone, as they are when an operator or a time server sets the clock. Thread-safe.
 */
final class FakeClocks implements Clocks {
  private static final String LIBRARY = "faketime/libfaketime.so.1";
  private static final List<String> ROOTS = List.of("/usr/lib", "/usr/lib64", "/usr/local/lib");
  private static final String NO_OFFSET = "+0";

  private final Path library;
  private final Path directory;

  private FakeClocks(Path library, Path directory) {
    this.library = library;
    this.directory = directory;
  }

  /**
   * Empty where the library is not installed.
   *
   * @param directory for the files that say what time it is
   */
  static Optional<FakeClocks> find(Path directory) throws IOException {
    for (String root : ROOTS) {
      // The library lies right there, or below a directory with the machine's name.
      Path path = Path.of(root);
      if (!Files.isDirectory(path)) {
        continue;
      }
      try (Stream<Path> entries = Files.list(path)) {
        Optional<Path> found =
            Stream.concat(Stream.of(path), entries)
                .map(entry -> entry.resolve(LIBRARY))
                .filter(Files::isRegularFile)
                .findFirst();
        if (found.isPresent()) {
          return Optional.of(new FakeClocks(found.get(), directory));
        }
      }
    }
    return Optional.empty();
  }

  /** What a node's process needs in its environment; its clock is right until it is set. */
  Map<String, String> environment(String node) throws IOException {
    write(node, NO_OFFSET);
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FAKETIME_TIMESTAMP_FILE", file(node).toString(),
        // Seconds between two reads of the file.
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        // The library's own waiting on a condition, which costs a JVM all its processor time.
        "FAKETIME_FORCE_MONOTONIC_FIX", "0");
  }

  /** The library leaves its shared memory behind, because the launcher replaces its process. */
  static void cleanUpAfter(long pid) throws IOException {
    Files.deleteIfExists(Path.of("/dev/shm/faketime_shm_" + pid));
    Files.deleteIfExists(Path.of("/dev/shm/sem.faketime_sem_" + pid));
  }

  @Override
  public void set(String node, Duration offset) throws IOException {
    write(node, String.format(Locale.ROOT, "%+d", offset.toSeconds()));
  }

  /** In one step: a process may read at any time. */
  private void write(String node, String offset) throws IOException {
    Path draft = directory.resolve("clock-" + node + ".new");
    Files.writeString(draft, offset + "\n");
    Files.move(draft, file(node), StandardCopyOption.REPLACE_EXISTING);
  }

  private Path file(String node) {
    return directory.resolve("clock-" + node);
  }
}
