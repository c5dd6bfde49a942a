package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.LiveFiles;
import java.io.IOException;
import java.nio.file.Path;

/** How much the files of an engine take. */
final class FileBytes {
  /** RocksDB's log for people; it says nothing about the data. */
  private static final String TEXT_LOG = "LOG";

  private FileBytes() {}

  /** Bytes of all files below a directory, but for RocksDB's text log. */
  static long below(Path directory) throws IOException {
    return LiveFiles.sizes(directory).entrySet().stream()
        .filter(file -> !file.getKey().getFileName().toString().startsWith(TEXT_LOG))
        .mapToLong(file -> file.getValue())
        .sum();
  }
}
