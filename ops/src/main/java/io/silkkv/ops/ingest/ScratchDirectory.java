package io.silkkv.ops.ingest;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private directory for temporary files. It goes when it is closed, or when a signal ends the
 * JVM.
 */
public final class ScratchDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchDirectory.class);

  /** After a signal, the command goes on making files until the directory is gone. */
  private static final int PASSES = 10;

  private final Path directory;
  private final Thread hook = new Thread(this::delete, "ingest-cleanup");

  private ScratchDirectory(Path directory) {
    this.directory = directory;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  static ScratchDirectory in(Path parent) throws IOException {
    return new ScratchDirectory(Files.createTempDirectory(parent, "silkkv-ingest-"));
  }

  /**
   * @throws OpsException when the parent takes no files
   */
  public static ScratchDirectory inUsersDirectory(Path parent) {
    try {
      return in(parent);
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "cannot make temporary files in "
              + parent
              + ": "
              + UserFiles.reason(e)
              + "; name another directory",
          e);
    }
  }

  public Path directory() {
    return directory;
  }

  private void delete() {
    for (int pass = 0; pass < PASSES && Files.exists(directory); pass++) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
        for (Path file : files) {
          Files.deleteIfExists(file);
        }
        Files.delete(directory);
      } catch (IOException e) {
        LOG.debug("cannot delete {}", directory, e);
      }
    }
  }

  @Override
  public void close() {
    delete();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      LOG.debug("the JVM is ending", e);
    }
  }
}
