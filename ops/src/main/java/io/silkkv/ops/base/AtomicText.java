package io.silkkv.ops.base;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Replaces a command's text file: a power cut leaves the old or the new text. The draft lies beside
 * it, with a name that ends in {@code .new}. One writer at a time.
 */
public final class AtomicText {
  private AtomicText() {}

  /** Durable when it returns. */
  public static void write(Path file, CharSequence text) throws IOException {
    publish(Files.createFile(freeDraft(file)), text, file);
  }

  /**
   * The same for a file that must have exactly some permissions, and never more.
   *
   * @param mode as {@code ls} shows it, such as {@code rw-------}
   */
  public static void write(Path file, CharSequence text, String mode) throws IOException {
    var permissions = PosixFilePermissions.fromString(mode);
    Path draft =
        Files.createFile(freeDraft(file), PosixFilePermissions.asFileAttribute(permissions));
    // The umask may have taken some away.
    publish(Files.setPosixFilePermissions(draft, permissions), text, file);
  }

  private static Path freeDraft(Path file) throws IOException {
    Path draft = UserFiles.withSuffix(file, ".new");
    Files.deleteIfExists(draft);
    return draft;
  }

  private static void publish(Path draft, CharSequence text, Path file) throws IOException {
    try {
      Files.writeString(draft, text, StandardOpenOption.SYNC);
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
    try (FileChannel names = FileChannel.open(file.resolveSibling("."))) {
      names.force(true);
    }
  }
}
