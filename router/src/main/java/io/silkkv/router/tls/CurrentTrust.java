package io.silkkv.router.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Hands all six checks of a trust manager to one function, which picks the CAs of the moment. */
final class CurrentTrust extends X509ExtendedTrustManager {
  private final Check check;

  /** Throws to fail the handshake. The validation of a server includes its host name. */
  @FunctionalInterface
  interface Check {
    void run(List<X509Certificate> chain, Authority.Validation validation)
        throws CertificateException;
  }

  CurrentTrust(Check check) {
    this.check = check;
  }

  /** None: some clients would withhold a certificate of another CA, and get the wrong reason. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check.run(List.of(chain), (jdk, array) -> jdk.checkClientTrusted(array, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check.run(List.of(chain), (jdk, array) -> jdk.checkClientTrusted(array, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check.run(List.of(chain), (jdk, array) -> jdk.checkClientTrusted(array, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check.run(List.of(chain), (jdk, array) -> jdk.checkServerTrusted(array, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check.run(List.of(chain), (jdk, array) -> jdk.checkServerTrusted(array, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check.run(List.of(chain), (jdk, array) -> jdk.checkServerTrusted(array, type, engine));
  }

  /** A context of the JDK's own TLS with this trust. */
  SSLContext context(KeyManager... keys) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, new TrustManager[] {this}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM has no TLS", e);
    }
  }
}
