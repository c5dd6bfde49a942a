package io.silkkv.engine.io;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates directories for data, which only their owner may enter. */
public final class PrivateDirectories {
  private PrivateDirectories() {}

  /** Creates a directory and its missing parents. Those that exist keep their mode. */
  @CanIgnoreReturnValue
  public static Path create(Path directory) throws IOException {
    return Files.createDirectories(directory, mode(directory));
  }

  /** Creates a directory that must not exist, in one that must. */
  @CanIgnoreReturnValue
  public static Path createNew(Path directory) throws IOException {
    return Files.createDirectory(directory, mode(directory));
  }

  private static FileAttribute<?>[] mode(Path directory) {
    return directory.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
        }
        : new FileAttribute<?>[0];
  }
}
