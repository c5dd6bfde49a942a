package io.silkkv.raftsm;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small file system in memory, mounted over a directory. Needs root. */
public final class SmallDisk implements AutoCloseable {
  private final Path directory;

  public SmallDisk(Path directory, int mebibytes) throws IOException {
    this.directory = directory;
    run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", directory.toString());
  }

  /** Takes every block that is free now. Empty files can still be created. */
  public void fill() throws IOException {
    try (OutputStream out = Files.newOutputStream(directory.resolve("filler"), CREATE, APPEND)) {
      out.write(new byte[Math.toIntExact(Files.getFileStore(directory).getUnallocatedSpace())]);
    }
  }

  @Override
  public void close() throws IOException {
    run("umount", "-l", directory.toString());
  }

  private static void run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).inheritIO().start().onExit().join();
    assertThat(process.exitValue()).as(String.join(" ", command)).isZero();
  }
}
