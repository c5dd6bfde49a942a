package io.silkkv.ops.local;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The lock on making a class archive in the background. It is a link to the process id of its
 * holder, so a killed holder blocks nobody, and the launcher can take it away.
 */
final class ArchiveLock implements AutoCloseable {
  private static final long OWN_PID = ProcessHandle.current().pid();

  private final Path link;

  private ArchiveLock(Path link) {
    this.link = link;
  }

  /** Empty if a running process has it. */
  static Optional<ArchiveLock> tryTake(Path link) throws IOException {
    if (holder(link).flatMap(ProcessHandle::of).isPresent()) {
      return Optional.empty();
    }
    Files.deleteIfExists(link);
    try {
      Files.createSymbolicLink(link, Path.of(Long.toString(OWN_PID)));
      return Optional.of(new ArchiveLock(link));
    } catch (FileAlreadyExistsException anotherWasQuicker) {
      return Optional.empty();
    }
  }

  private static Optional<Long> holder(Path link) throws IOException {
    try {
      return Optional.of(Long.parseLong(Files.readSymbolicLink(link).toString()));
    } catch (NoSuchFileException | NumberFormatException none) {
      return Optional.empty();
    }
  }

  boolean isHeld() {
    try {
      return holder(link).equals(Optional.of(OWN_PID));
    } catch (IOException unreadable) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    if (isHeld()) {
      Files.deleteIfExists(link);
    }
  }
}
