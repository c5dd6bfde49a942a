package io.silkkv.router.tls;

import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.KeyManager;

/** The certificate of a server that is no node. */
public final class ServerKey {
  private ServerKey() {}

  /**
   * Reads the PEM files again for each handshake. While they are broken, the last good ones stay.
   *
   * @throws CredentialFileException when they cannot be used now
   */
  public static KeyManager following(Path cert, Path key) {
    var identity = new Reloading<>(List.of(cert, key), () -> TlsIdentity.load(cert, key));
    return new ReloadingKey(identity::latest);
  }
}
