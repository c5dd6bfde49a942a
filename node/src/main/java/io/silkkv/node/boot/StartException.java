package io.silkkv.node.boot;

import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.tools.NativeLibraryException;
import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.storage.DataDirectoryException;
import io.silkkv.raftsm.log.LogDamagedException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

/** The node cannot start; the message says why and what to do, the code is the process's. */
public final class StartException extends RuntimeException {
  public static final int BAD_INPUT = 2;

  /** What is on the disk is damaged, and only a person can decide what to do. */
  public static final int DAMAGED = 65;

  public static final int IN_USE = 75;

  private static final long serialVersionUID = 1L;

  private final int exitCode;

  StartException(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  StartException(int exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  /** Gives what stopped a start its exit code and its advice. */
  public static StartException of(Exception failure, Path dataDirectory) {
    if (failure instanceof StartException known) {
      return known;
    } else if (failure instanceof DataDirectoryException refused) {
      return switch (refused.kind()) {
        // A supervisor should try again.
        case LOCKED, UNMOUNTED -> saying(IN_USE, failure);
        case FOREIGN, TOO_NEW, WIPED, CORRUPT -> saying(BAD_INPUT, failure);
      };
    } else if (failure instanceof NativeLibraryException || failure instanceof ConfigException) {
      return saying(BAD_INPUT, failure);
    } else if (failure instanceof AccessDeniedException denied) {
      return new StartException(
          BAD_INPUT,
          "no permission for "
              + denied.getFile()
              + "; node.data-dir, node.data-dirs and node.log-dir must belong to the node's user",
          failure);
    } else if (failure instanceof LogDamagedException) {
      return saying(DAMAGED, failure);
    } else if (failure instanceof EngineException) {
      return saying(FaultHandler.EXIT_CODE, failure);
    } else if (failure.getCause() instanceof LogDamagedException lost) {
      return saying(DAMAGED, lost);
    }
    // Also what the Raft library throws: a process that does not start must end.
    return new StartException(
        FaultHandler.EXIT_CODE, "cannot start in " + dataDirectory + ": " + failure, failure);
  }

  private static StartException saying(int exitCode, Exception cause) {
    return new StartException(exitCode, String.valueOf(cause.getMessage()), cause);
  }

  /** One of those that {@code NodeMain} lists. */
  public int exitCode() {
    return exitCode;
  }
}
