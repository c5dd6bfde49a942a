package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.rebuild.Rebuilder;
import java.io.IOException;
import java.nio.file.Path;

/** Opens the storage engine of a replica; a new directory gives an empty engine. */
@FunctionalInterface
public interface EngineOpener {
  /**
   * @param directory the engine's own directory; its name is durable when this returns
   * @param listener told about flushes and faults of this engine
   * @throws io.silkkv.engine.api.EngineException when the directory cannot be used
   */
  StorageEngine open(Path directory, EngineListener listener);

  /**
   * Reads every byte of files that nobody has open: a checkpoint that was received may hold damage
   * that its source did not know of.
   *
   * @throws io.silkkv.engine.api.EngineException naming what is damaged
   * @throws IOException when the files cannot be read
   */
  default void verify(Path directory) throws IOException {}

  /** Writes intact files for an engine that {@link #verify} has found damaged. */
  default Rebuilder rebuilder() {
    throw new UnsupportedOperationException("these engines are not rebuilt");
  }
}
