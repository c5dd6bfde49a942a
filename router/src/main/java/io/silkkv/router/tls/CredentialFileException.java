package io.silkkv.router.tls;

import java.nio.file.Path;

/** A certificate, key or token file cannot be used. The message never quotes a secret. */
public final class CredentialFileException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  CredentialFileException(Path file, String problem) {
    super(file + ": " + problem);
  }
}
