package io.silkkv.engine.api;

import java.nio.file.Path;

/** The durable state of an open engine. No compaction deletes its files until it is closed. */
public interface PinnedTables extends AutoCloseable {
  /** The engine's directory. */
  Path directory();

  /** Call it once. */
  @Override
  void close();
}
