package io.silkkv.router.tls;

import java.util.Locale;

/** How far a node uses TLS. Neighbouring modes work together, so a cluster moves step by step. */
public enum TlsMode {
  /** Plaintext only. */
  OFF,
  /** Accepts both, and connects in plaintext. */
  ALLOW,
  /** Accepts both, and connects with TLS. */
  PREFER,
  /** TLS only, on the HTTP port too. */
  REQUIRE;

  public boolean connectsWithTls() {
    return this == PREFER || this == REQUIRE;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
