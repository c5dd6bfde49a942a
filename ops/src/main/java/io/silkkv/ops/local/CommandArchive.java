package io.silkkv.ops.local;

import io.silkkv.ops.base.AtomicFiles;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The class archive of short commands. It holds what {@code kv} has loaded, in several kinds of
 * use. A directory beside it has the list of classes of each kind.
 *
 * @param file named by the launcher: {@code client-JAVA-BUILD.archive}
 */
record CommandArchive(Launcher launcher, Path file) {
  /** The directory with the lists. */
  Path lists() {
    return file.resolveSibling(file.getFileName() + ".lists");
  }

  /** Runs {@code kv}, which writes the list of its classes. */
  void listClasses(Path list, String... arguments) throws IOException, InterruptedException {
    kv("-XX:DumpLoadedClassList=\"" + list + "\"", arguments);
  }

  /** Makes the archive from such lists, by their kinds, and from those that it has. */
  void add(Map<String, Path> added) throws IOException, InterruptedException {
    List<Path> all = new ArrayList<>(added.values());
    try (Stream<Path> known = Files.list(Files.createDirectories(lists()))) {
      known.filter(each -> !each.toString().endsWith(".new")).sorted().forEach(all::add);
    }
    Path list = all.get(0).resolveSibling(all.get(0).getFileName() + ".all.new");
    Path draft = all.get(0).resolveSibling(all.get(0).getFileName() + ".new");
    try {
      Files.write(list, union(all));
      kv(
          "-XX:+AOTClassLinking -Xshare:dump -XX:SharedClassListFile=\""
              + list
              + "\" -XX:SharedArchiveFile=\""
              + draft
              + "\"");
      AtomicFiles.copy(draft, file);
    } finally {
      Files.deleteIfExists(list);
      Files.deleteIfExists(draft);
    }
    for (Map.Entry<String, Path> kind : added.entrySet()) {
      AtomicFiles.copy(kind.getValue(), lists().resolve(kind.getKey()));
    }
  }

  /** Each list numbers its classes, and its lines with an {@code @} must follow theirs. */
  private static List<String> union(List<Path> lists) throws IOException {
    Set<String> lines = new LinkedHashSet<>();
    for (Path list : lists) {
      Files.readAllLines(list).forEach(line -> lines.add(line.replaceFirst(" id: \\d+$", "")));
    }
    return lines.stream()
        .filter(line -> !line.contains(" source: "))
        .sorted(Comparator.comparing(line -> line.startsWith("@")))
        .toList();
  }

  /**
   * Adds the lists of a user's own commands, unless another process is at work. What the JVM
   * refuses is not tried again: an empty list marks that, and an empty archive if there is none.
   */
  void learnFrom(Map<String, Path> added) throws IOException, InterruptedException {
    Optional<ArchiveLock> lock = ArchiveLock.tryTake(file.resolveSibling("client.lock"));
    if (lock.isEmpty()) {
      return;
    }
    try {
      if (!Files.exists(file)) {
        removeOthers();
      } else if (added.keySet().stream().map(lists()::resolve).allMatch(Files::exists)) {
        return;
      }
      add(added);
    } catch (OpsException refused) {
      for (String kind : added.keySet()) {
        Files.write(lists().resolve(kind), new byte[0]);
      }
      if (!Files.exists(file)) {
        Files.createFile(file);
      }
    } finally {
      lock.get().close();
    }
  }

  /** Those of other builds for this Java, and what a killed process has left. */
  private void removeOthers() throws IOException {
    String name = file.getFileName().toString();
    String stem = name.substring(0, name.lastIndexOf('-'));
    String names = "{" + stem + "-*.archive*,client.*.new}";
    try (DirectoryStream<Path> others = Files.newDirectoryStream(file.resolveSibling(""), names)) {
      for (Path other : others) {
        LocalCluster.deleteTree(other);
      }
    }
  }

  private void kv(String javaOptions, String... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder command = launcher.command(List.of("kv"));
    command.command().addAll(List.of(arguments));
    command.environment().put("SILKKV_JAVA_OPTS", javaOptions);
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new OpsException(ExitCode.FAULT, "kv wrote no archive of its classes:\n" + output);
    }
  }
}
