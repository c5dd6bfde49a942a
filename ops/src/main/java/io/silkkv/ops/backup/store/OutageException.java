package io.silkkv.ops.backup.store;

import java.io.IOException;

/** A store on the network has failed in a way that may pass. */
public final class OutageException extends IOException {
  private static final long serialVersionUID = 1L;

  public OutageException(String message, Throwable cause) {
    super(message, cause);
  }
}
