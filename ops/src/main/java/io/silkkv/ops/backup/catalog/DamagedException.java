package io.silkkv.ops.backup.catalog;

import java.io.IOException;

/** An object of a backup is missing or unusable. The message names it. */
final class DamagedException extends IOException {
  private static final long serialVersionUID = 1L;

  DamagedException(String message) {
    super(message);
  }
}
