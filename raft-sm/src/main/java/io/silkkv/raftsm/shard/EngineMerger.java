package io.silkkv.raftsm.shard;

import io.silkkv.engine.EngineMerge;
import io.silkkv.engine.api.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Writes the files of an engine that holds the keys of several others; see {@link EngineMerge}. */
@FunctionalInterface
public interface EngineMerger {
  void merge(List<EngineMerge.Part> parts, Path target, LogPosition position, byte[] attachment)
      throws IOException;
}
