package io.silkkv.ops.local;

import io.silkkv.ops.base.AtomicFiles;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The class archive of short commands. It holds what a {@code kv} has loaded.
 *
 * @param file named by the launcher: {@code client-JAVA-BUILD.archive}
 */
record CommandArchive(Launcher launcher, Path file) {
  /** Runs {@code kv}, which writes the list of its classes. */
  void listClasses(Path list, String... arguments) throws IOException, InterruptedException {
    kv("-XX:DumpLoadedClassList=\"" + list + "\"", arguments);
  }

  /** Makes the archive from such a list. */
  void dump(Path list) throws IOException, InterruptedException {
    Path draft = list.resolveSibling(list.getFileName() + ".new");
    try {
      kv(
          "-Xshare:dump -XX:SharedClassListFile=\""
              + list
              + "\" -XX:SharedArchiveFile=\""
              + draft
              + "\"");
      AtomicFiles.copy(draft, file);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /**
   * Makes the archive from the list of a user's own command, unless another process does or did. An
   * empty archive marks a JVM that cannot make one.
   *
   * @param jars to be copied next to the archive, for a JVM that archives nothing from their path
   */
  void learnFrom(Path list, Optional<Path> jars) throws IOException, InterruptedException {
    Optional<ArchiveLock> lock = ArchiveLock.tryTake(file.resolveSibling("client.lock"));
    if (lock.isEmpty()) {
      return;
    }
    try {
      if (!Files.exists(file)) {
        removeOthers();
        if (jars.isPresent()) {
          copyJars(jars.get(), list.resolveSibling(list.getFileName() + ".jars.new"));
        }
        dump(list);
      }
    } catch (OpsException refused) {
      Files.write(file, new byte[0]);
    } finally {
      lock.get().close();
    }
  }

  /** Those of other builds for this Java, and what a killed process has left. */
  private void removeOthers() throws IOException {
    String name = file.getFileName().toString();
    String stem = name.substring(0, name.lastIndexOf('-'));
    String names = "{" + stem + "-*.archive," + stem + "-*.archive.lib,client.*.new}";
    try (DirectoryStream<Path> others = Files.newDirectoryStream(file.resolveSibling(""), names)) {
      for (Path other : others) {
        LocalCluster.deleteTree(other);
      }
    }
  }

  private void copyJars(Path lib, Path draft) throws IOException {
    Files.createDirectory(draft);
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "*.jar")) {
      for (Path jar : jars) {
        Files.copy(jar, draft.resolve(jar.getFileName()));
      }
    }
    Files.move(draft, file.resolveSibling(file.getFileName() + ".lib"));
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
