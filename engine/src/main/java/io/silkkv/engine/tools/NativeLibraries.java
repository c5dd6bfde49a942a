package io.silkkv.engine.tools;

import com.github.luben.zstd.util.Native;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.sstable.Lz4;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the engine's native libraries, so that a process fails at its start and not at its first
 * compressed table. Each library is unpacked from its jar into a directory that must be writable
 * and not mounted {@code noexec}. Only zstd is required: LZ4 falls back to Java. Thread-safe.
 */
public final class NativeLibraries {
  private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);

  @GuardedBy("NativeLibraries.class")
  private static @Nullable Path loadedFrom;

  private NativeLibraries() {}

  /**
   * Loads them, once per process. Call it before any other use of this module: a class that has
   * failed to load its library never tries again.
   *
   * @param fallback an existing directory to use when the temporary one does not work; files are
   *     removed from it as soon as they are loaded
   * @return the directory that worked, for other libraries
   * @throws NativeLibraryException when neither works
   */
  @CanIgnoreReturnValue
  public static synchronized Path load(Path fallback) {
    if (loadedFrom == null) {
      Path directory = loadZstd(temporary(), fallback);

      LOG.debug("LZ4 uses {}", Lz4.factory());
      loadedFrom = directory;
    }
    return loadedFrom;
  }

  /** {@link #load(Path)} for a process that has no directory of its own. */
  public static void load() {
    load(temporary());
  }

  private static Path temporary() {
    return Path.of(System.getProperty("ZstdTempFolder", System.getProperty("java.io.tmpdir")));
  }

  private static Path loadZstd(Path first, Path fallback) {
    try {
      Native.load(first.toFile());
      return first;
    } catch (LinkageError e) {
      LOG.info("cannot load native libraries from {} ({}); using {}", first, reason(e), fallback);
    }
    try {
      Native.load(fallback.toFile());
      return fallback;
    } catch (LinkageError e) {
      throw new NativeLibraryException(
          "cannot load the zstd library from "
              + first
              + (fallback.equals(first) ? "" : " or " + fallback)
              + " ("
              + reason(e)
              + "). Name a writable directory that is not mounted noexec:"
              + " SILKKV_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY",
          e);
    }
  }

  private static String reason(LinkageError e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }
}
