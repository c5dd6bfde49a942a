package io.silkkv.engine.io;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table could not be read or written on a volume that the node can do without. The file is not
 * used again. A job may write its output anew, which then goes to another volume.
 */
public final class VolumeException extends IOException {
  private static final long serialVersionUID = 1L;

  public VolumeException(Path volume, IOException cause) {
    super("volume " + volume + " failed: " + cause, cause);
  }

  /** For what is known without asking the volume. */
  public VolumeException(String message) {
    super(message);
  }

  /** Whether one is among the causes of a failure, or of the damage that it reports. */
  public static boolean isBehind(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof VolumeException
            || isBehind(failure.getCause())
            || Stream.of(failure.getSuppressed()).anyMatch(VolumeException.class::isInstance));
  }
}
