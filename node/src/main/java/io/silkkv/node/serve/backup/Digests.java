package io.silkkv.node.serve.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.tools.CheckedDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the SHA-256 of tables, so that an incremental backup reads only new ones. Thread-safe.
 */
final class Digests {
  /** About 10 MiB of heap. */
  private static final int MAX_TABLES = 32_768;

  private final FileSystem files;

  /** Least recently used first. */
  @GuardedBy("this")
  private final Map<Table, String> known = new LinkedHashMap<>(16, 0.75f, true);

  /** Equal for the hard links of a table. Names alone are reused. */
  private record Table(String name, Object identity) {}

  Digests(FileSystem files) {
    this.files = files;
  }

  /** See {@link CheckedDigest#of}. */
  String of(Path file, BooleanSupplier stopped) throws IOException {
    Object identity = files.identity(file);
    if (identity == null || !CheckedDigest.isTable(file)) {
      return CheckedDigest.of(files, file, stopped);
    }
    var table = new Table(file.getFileName().toString(), identity);
    String digest = recall(table);
    if (digest == null) {
      digest = CheckedDigest.of(files, file, stopped);
      remember(table, digest);
    }
    return digest;
  }

  private synchronized @Nullable String recall(Table table) {
    return known.get(table);
  }

  private synchronized void remember(Table table, String digest) {
    known.put(table, digest);
    if (known.size() > MAX_TABLES) {
      known.remove(known.keySet().iterator().next());
    }
  }
}
