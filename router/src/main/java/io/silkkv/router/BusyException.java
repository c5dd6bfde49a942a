package io.silkkv.router;

/**
 * A change of the map has to wait for a step that the cluster began by itself. Nobody could have
 * foreseen that step, so the caller should ask again. A change that collides with an operator's own
 * is a mistake, and gets a plain {@link IllegalArgumentException}.
 */
public final class BusyException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  BusyException(String message) {
    super(message);
  }
}
