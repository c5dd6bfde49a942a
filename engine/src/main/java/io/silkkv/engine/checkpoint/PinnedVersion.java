package io.silkkv.engine.checkpoint;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.PinnedTables;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.VersionSet;
import java.io.IOException;
import java.nio.file.Path;

/** What a checkpoint would hold, left in the engine's own directory. It costs no fsync. */
public record PinnedVersion(Path directory, VersionSet versions, VersionSet.Durable state)
    implements PinnedTables {
  /**
   * Pins the durable state of an engine.
   *
   * @throws CorruptionException when a file is missing
   */
  public static PinnedVersion of(FileSystem files, Path directory, VersionSet versions) {
    PinnedVersion pinned = new PinnedVersion(directory, versions, versions.pin());
    boolean complete = false;
    try {
      for (TableFile table : pinned.state.version().files()) {
        if (!files.exists(table.path())) {
          pinned.checkOpen();
          throw new CorruptionException(table.path().toString(), -1, "the file is missing");
        }
      }
      complete = true;
      return pinned;
    } catch (IOException e) {
      throw new EngineIoException("look for the SST files in " + directory, e);
    } finally {
      if (!complete) {
        pinned.close();
      }
    }
  }

  /**
   * Call it after using the files by name. Once the engine is closed, its owner may put another
   * into the directory, with other files of the same names.
   */
  public void checkOpen() {
    if (versions.isClosed()) {
      throw new EngineClosedException("the engine in " + directory);
    }
  }

  @Override
  public void close() {
    state.version().release();
  }
}
