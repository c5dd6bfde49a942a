package io.silkkv.router.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that presents the current certificate and key. A handshake asks for alias, chain
 * and key in turn, so each identity has its own alias, and the previous one stays available.
 * Thread-safe.
 */
final class ReloadingKey extends X509ExtendedKeyManager {
  private final Supplier<TlsIdentity> source;

  // All three are guarded by this.
  private long generation;
  private @Nullable TlsIdentity current;
  private @Nullable TlsIdentity previous;

  ReloadingKey(Supplier<TlsIdentity> source) {
    this.source = source;
  }

  private synchronized String alias() {
    TlsIdentity latest = source.get();
    if (!latest.equals(current)) {
      previous = current;
      current = latest;
      generation++;
    }
    return Long.toString(generation);
  }

  private synchronized @Nullable TlsIdentity find(String alias) {
    return alias.equals(Long.toString(generation)) ? current : previous;
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    TlsIdentity identity = find(alias);
    return identity == null ? null : identity.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    TlsIdentity identity = find(alias);
    return identity == null ? null : identity.key();
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return new String[] {alias()};
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return new String[] {alias()};
  }

  @Override
  public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return alias();
  }

  @Override
  public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return alias();
  }

  @Override
  public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
    return alias();
  }

  @Override
  public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
    return alias();
  }
}
