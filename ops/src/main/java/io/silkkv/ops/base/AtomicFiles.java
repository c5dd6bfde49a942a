package io.silkkv.ops.base;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Replaces a command's files: a power cut leaves the old or the new content, and each is durable
 * when the call returns. The draft lies beside it, with a name that ends in {@code .new}.
 */
public final class AtomicFiles {
  private AtomicFiles() {}

  /** One writer at a time. */
  public static void write(Path file, CharSequence text) throws IOException {
    publish(Files.createFile(freeDraft(file)), draft -> Files.writeString(draft, text), file);
  }

  /**
   * Writes a file that must have exactly some permissions, and never more.
   *
   * @param mode as {@code ls} shows it, such as {@code rw-------}
   */
  public static void write(Path file, CharSequence text, String mode) throws IOException {
    var permissions = PosixFilePermissions.fromString(mode);
    Path draft =
        Files.createFile(freeDraft(file), PosixFilePermissions.asFileAttribute(permissions));
    // The umask may have taken some away.
    publish(
        Files.setPosixFilePermissions(draft, permissions),
        empty -> Files.writeString(empty, text),
        file);
  }

  /** Readers find the old file or a whole copy, also when several processes copy at once. */
  public static void copy(Path source, Path file) throws IOException {
    publish(
        file.resolveSibling("copy." + ProcessHandle.current().pid() + ".new"),
        draft -> Files.copy(source, draft, StandardCopyOption.REPLACE_EXISTING),
        file);
  }

  private static Path freeDraft(Path file) throws IOException {
    Path draft = UserFiles.withSuffix(file, ".new");
    Files.deleteIfExists(draft);
    return draft;
  }

  private static void publish(Path draft, Content content, Path file) throws IOException {
    try {
      content.writeTo(draft);
      force(draft);
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
    force(file.resolveSibling("."));
  }

  private static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  private interface Content {
    void writeTo(Path draft) throws IOException;
  }
}
