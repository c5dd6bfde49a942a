package io.silkkv.engine.checkpoint;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.version.DirectoryImage;
import io.silkkv.engine.version.FileNames;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.VersionSet;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Links the durable state of an engine into a directory of its own. CURRENT comes last, so a
 * directory that holds it is complete, and one without it is not taken for an engine. Holds no
 * lock: the pinned version keeps the files.
 */
public final class CheckpointWriter {

  private final FileSystem files;

  public CheckpointWriter(FileSystem files) {
    this.files = files;
  }

  /**
   * Writes a checkpoint. When it fails, what it wrote so far is removed again.
   *
   * @param target a directory that does not exist yet, on the same file system
   * @return the position that the checkpoint holds
   * @throws CorruptionException when a table is missing
   * @throws EngineClosedException when the engine was closed meanwhile
   * @throws EngineIoException when the target exists or the file system fails; the engine itself is
   *     not harmed
   */
  public LogPosition write(VersionSet versions, Path target) {
    VersionSet.Durable state = versions.pin();
    try {
      DirectoryImage.write(files, target, () -> link(target, state, versions));
    } catch (IOException e) {
      checkOpen(versions, target);
      throw new EngineIoException("write checkpoint " + target, e);
    } finally {
      state.version().release();
    }
    return state.flushed().position();
  }

  private DirectoryImage link(Path target, VersionSet.Durable state, VersionSet versions)
      throws IOException {
    for (TableFile table : state.version().files()) {
      try {
        files.link(table.path(), target.resolve(FileNames.table(table.metadata().number())));
      } catch (NoSuchFileException e) {
        if (files.exists(table.path()) || versions.isClosed()) {
          throw e;
        }
        throw new CorruptionException(table.path().toString(), -1, "the file is missing");
      }
    }
    checkOpen(versions, target);
    return new DirectoryImage(state.flushed(), state.version().levels(), versions.newFileNumber());
  }

  /**
   * The pinned version keeps the files but not their names: once the engine is closed, its owner
   * may put another engine into the directory, with other tables of the same names. If it is still
   * open now, all links so far lead to the right files.
   */
  private static void checkOpen(VersionSet versions, Path target) {
    if (versions.isClosed()) {
      throw new EngineClosedException("the engine that checkpoint " + target + " was taken from");
    }
  }
}
