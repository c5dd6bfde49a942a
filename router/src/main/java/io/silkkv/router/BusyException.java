package io.silkkv.router;

/**
 * Thrown when a change of the shard map collides with an automatic step, such as a planned move.
 * The caller could not foresee that, and should retry. A collision with an operator's own change is
 * a mistake, and throws a plain {@link IllegalArgumentException}.
 */
public final class BusyException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  BusyException(String message) {
    super(message);
  }
}
