package io.silkkv.raftsm.transfer;

import io.silkkv.engine.api.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A checkpoint that a peer pins until it is closed. Calls block. Not thread-safe. */
public interface RemoteCheckpoint extends AutoCloseable {
  LogPosition position();

  List<String> names();

  /** Copies one of its files into a directory, unless it is there. */
  void fetch(String name, Path directory) throws IOException, InterruptedException;

  @Override
  void close();
}
