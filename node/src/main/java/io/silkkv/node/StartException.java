package io.silkkv.node;

/** The node cannot start; the message says why and what to do, the code is the process's. */
public final class StartException extends RuntimeException {
  static final int BAD_INPUT = 2;

  /** What is on the disk is damaged, and only a person can decide what to do. */
  static final int DAMAGED = 65;

  static final int IN_USE = 75;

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

  /** One of those that {@link NodeMain} lists. */
  public int exitCode() {
    return exitCode;
  }
}
