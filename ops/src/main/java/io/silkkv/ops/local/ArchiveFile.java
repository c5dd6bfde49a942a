package io.silkkv.ops.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Puts a class archive in its place. A torn one would crash the JVM that maps it. */
final class ArchiveFile {
  private ArchiveFile() {}

  /** JVMs that start meanwhile find the old file or the new one, also when two of these run. */
  static void publish(Path draft, Path target) throws IOException {
    Path whole = target.resolveSibling("archive." + ProcessHandle.current().pid() + ".new");
    try {
      Files.copy(draft, whole, StandardCopyOption.REPLACE_EXISTING);
      try (FileChannel copy = FileChannel.open(whole, StandardOpenOption.READ)) {
        copy.force(true);
      }
      Files.move(whole, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(whole);
    }
  }
}
