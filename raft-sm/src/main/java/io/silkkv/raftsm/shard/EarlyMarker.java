package io.silkkv.raftsm.shard;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The empty file {@code EARLY} in the engine of a split's child, while that is only an older copy
 * of its parent. Without it, a recovery would prefer the child to the parent, and lose the writes
 * in between. It goes with the engine's directory, and engines of all releases ignore it.
 */
public record EarlyMarker(FileSystem files, Path engine) {
  public boolean exists() throws IOException {
    return files.exists(file());
  }

  void create() throws IOException {
    try (WritableFile out = files.create(file(), IoClass.METADATA)) {
      out.sync();
    }
    files.syncDirectory(engine);
  }

  void delete() throws IOException {
    try {
      files.delete(file());
    } catch (NoSuchFileException gone) {
      // A replay was first, or another engine has taken the place.
    }
  }

  /** Must precede the parent's flush past the split, after which only the child has its keys. */
  void syncDeletion() {
    try {
      files.syncDirectory(engine);
    } catch (NoSuchFileException gone) {
      // The engine is being replaced or deleted, and the marker with it.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path file() {
    return engine.resolve("EARLY");
  }
}
